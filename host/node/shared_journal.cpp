#include "host/node/shared_journal.hpp"

#include <algorithm>
#include <vector>

#include "host/node/cluster_options.hpp"
#include "journal/crc32c.hpp"
#include "journal/hex.hpp"

namespace shoal::node {

namespace {

constexpr const char* directory_setting = "the journal's directory";
constexpr const char* one_journal_advice =
    "set journal.directory to the same directory on one machine, or journal.log to kafka";

std::string journal_role_prefix() { return std::string(journal_role) + "_"; }

// Empty where the member has no journal.
std::string journal_of(const management::ClusterMember& member) {
  const auto found = std::ranges::find_if(
      member.roles, [](const std::string& role) { return role.starts_with(journal_role_prefix()); });
  return found == member.roles.end() ? "" : *found;
}

}  // namespace

void name_journal(const config::Config& config, const std::string& place, ClusterNodeOptions& options) {
  const bool is_in_files = config.journal.log == "file";
  const std::string& where = is_in_files ? place : config.journal.kafka_topic_prefix;
  options.membership.settings.emplace_back("journal.log", config.journal.log);
  options.membership.settings.emplace_back(is_in_files ? directory_setting : "journal.kafka_topic_prefix",
                                           where);
  options.membership.advice[directory_setting] = one_journal_advice;
  options.roles.push_back(journal_role_prefix() + journal::hex(journal::crc32c(where), 8));
}

Result<bool> has_journal_of_cluster(const management::ClusterView& view) {
  const std::string own = journal_of(view.self);
  if (own.empty()) return true;
  const auto address = view.oldest_per_role.find(journal_role);
  if (address == view.oldest_per_role.end()) return false;
  const auto oldest = std::ranges::find(view.members, address->second, &management::ClusterMember::address);
  if (oldest == view.members.end()) return false;
  if (journal_of(*oldest) == own) return true;
  return error(ErrorCode::bad_config, "this host has another journal than member " + oldest->name + ": " +
                                          one_journal_advice + " with one journal.kafka_topic_prefix");
}

}  // namespace shoal::node
