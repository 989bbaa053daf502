#include "host/node/shared_journal.hpp"

#include <algorithm>
#include <vector>

#include "host/node/cluster_options.hpp"
#include "journal/crc32c.hpp"
#include "journal/hex.hpp"

namespace shoal::node {

namespace {

constexpr const char* identity_setting = "the journal's identity";
constexpr const char* file_advice =
    "give members on one machine the same journal.directory, or else set journal.log to kafka";
constexpr const char* kafka_advice =
    "set journal.log, kafka.bootstrap_servers and journal.kafka_topic_prefix to the same values as on the "
    "other members";

bool is_in_files(const config::Config& config) { return config.journal.log == "file"; }

std::string journal_role_prefix() { return std::string(journal_role) + "_"; }

// Returns an empty string if the member has no journal.
std::string identity_of(const management::ClusterMember& member) {
  const std::string prefix = journal_role_prefix();
  const auto found =
      std::ranges::find_if(member.roles, [&](const std::string& role) { return role.starts_with(prefix); });
  return found == member.roles.end() ? "" : found->substr(prefix.size());
}

}  // namespace

void name_journal(const config::Config& config, const journal::JournalId& id, const std::string& place,
                  ClusterNodeOptions& options) {
  const std::string& where = is_in_files(config) ? place : config.journal.kafka_topic_prefix;
  const std::string identity = journal::hex(id) + "-" + journal::hex(journal::crc32c(where), 8);
  options.membership.settings.emplace_back("journal.log", config.journal.log);
  options.membership.settings.emplace_back(
      identity_setting, identity + (is_in_files(config) ? ", " : ", topic prefix ") + where);
  options.membership.advice[identity_setting] = is_in_files(config) ? file_advice : kafka_advice;
  options.roles.push_back(journal_role_prefix() + identity);
}

Result<bool> has_journal_of_cluster(const config::Config& config, const management::ClusterView& view) {
  const std::string own = identity_of(view.self);
  if (own.empty()) return true;
  const auto address = view.oldest_per_role.find(journal_role);
  if (address == view.oldest_per_role.end()) return false;
  const auto oldest = std::ranges::find(view.members, address->second, &management::ClusterMember::address);
  if (oldest == view.members.end()) return false;
  const std::string theirs = identity_of(*oldest);
  if (theirs == own) return true;
  return error(ErrorCode::bad_config,
               "this host uses a different journal than member {}: its identity is {} here and {} there: {}",
               oldest->name, own, theirs, is_in_files(config) ? file_advice : kafka_advice);
}

}  // namespace shoal::node
