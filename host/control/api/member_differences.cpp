#include "host/control/api/member_differences.hpp"

#include <algorithm>

#include "host/management/api/json_codec.hpp"
#include "host/management/api/status.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::milliseconds status_timeout{3'000};
// A member ignores calls from a host until it has learned of that host through gossip. The first call is
// therefore retried early, because a new host receives no shards until it has tried every member.
constexpr std::chrono::milliseconds first_answer_timeout{250};

using management::TopicBinding;

std::optional<std::set<TopicBinding>> bindings_of(const Result<management::MemberAnswer>& answer) {
  if (!answer) return std::nullopt;
  const auto status = management::read_reply<management::Status>(answer.value().body);
  if (!status) return std::nullopt;
  const auto& sharding = status.value().sharding;
  if (!sharding) return std::nullopt;
  return std::set(sharding->sources_and_sinks.begin(), sharding->sources_and_sinks.end());
}

std::string missing_message(const TopicBinding& binding, const std::string& members) {
  if (binding.kind == TopicBinding::Kind::source) {
    return fmt::format(
        "source {} from topic {} to type {} is missing on {}, so the partitions of the shards there are not "
        "consumed: configure it on every member",
        binding.name, binding.topic, binding.type, members);
  }
  return fmt::format(
      "sink {} to topic {} is missing on {}, so emits to it are blocked there, or fail if they cannot be "
      "recovered from a log or a partition: configure it on every member",
      binding.name, binding.topic, members);
}

}  // namespace

std::vector<TopicBinding> sources_and_sinks(const config::Config& config) {
  std::vector<TopicBinding> bindings;
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics)
      bindings.push_back({TopicBinding::Kind::source, source.name, topic, source.type});
  }
  for (const config::Sink& sink : config.sinks)
    bindings.push_back({TopicBinding::Kind::sink, sink.name, sink.topic, ""});
  return bindings;
}

void MemberDifferences::poll(Clock::time_point now) {
  const auto members = shards_.members();
  if (!members) return;
  const std::vector<management::MemberName>& all = members.value();
  std::unique_lock lock(mutex_);
  std::erase_if(members_, [&all](const auto& known) {
    return std::ranges::count(all, known.first, &management::MemberName::uid) == 0;
  });
  for (const management::MemberName& name : all) {
    Member& member = members_.try_emplace(name.uid, Member{name.name}).first->second;
    const auto timeout = member.is_tried ? status_timeout : first_answer_timeout;
    if (member.bindings || (member.asked && now < *member.asked + timeout)) continue;
    member.asked = now;
    lock.unlock();
    shards_.call(name, {"GET", "/v1/status"}, status_timeout,
                 [this, uid = name.uid](const auto& answer) { on_status(uid, answer); });
    lock.lock();
  }
}

void MemberDifferences::on_status(std::uint64_t uid, const Result<management::MemberAnswer>& answer) {
  const auto bindings = bindings_of(answer);
  const std::lock_guard lock(mutex_);
  const auto member = members_.find(uid);
  if (member == members_.end()) return;
  member->second.is_tried = true;
  if (bindings) member->second.bindings = bindings;
}

bool MemberDifferences::has_tried_all() const {
  const std::lock_guard lock(mutex_);
  return !members_.empty() &&
         std::ranges::all_of(members_, [](const auto& each) { return each.second.is_tried; });
}

std::vector<std::string> MemberDifferences::sinks() const {
  const std::lock_guard lock(mutex_);
  std::set<std::string> names;
  for (const auto& [uid, member] : members_) {
    if (!member.bindings) continue;
    for (const TopicBinding& binding : *member.bindings) {
      if (binding.kind == TopicBinding::Kind::sink) names.insert(binding.name);
    }
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> MemberDifferences::messages() const {
  const std::lock_guard lock(mutex_);
  std::set<TopicBinding> bindings;
  for (const auto& [uid, member] : members_) {
    if (member.bindings) bindings.insert(member.bindings->begin(), member.bindings->end());
  }
  std::vector<std::string> all;
  for (const TopicBinding& binding : bindings) {
    std::multiset<std::string> lacking;
    for (const auto& [uid, member] : members_) {
      if (member.bindings && !member.bindings->contains(binding)) lacking.insert(member.name);
    }
    std::string names;
    for (const std::string& name : lacking) names.append(names.empty() ? "" : ", ").append(name);
    if (!lacking.empty()) all.push_back(missing_message(binding, names));
  }
  return all;
}

}  // namespace shoal::control
