#include "host/control/api/member_differences.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "host/management/api/json_text.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::milliseconds status_timeout{3'000};
// A member ignores the calls of a host until gossip has told it of that host. So the first call is repeated
// soon: a new host gets no shards until it has tried all.
constexpr std::chrono::milliseconds first_answer_timeout{250};
constexpr std::string_view before_sink = "sink ";
constexpr std::string_view behind_sink = " to topic ";

std::optional<std::set<std::string>> lines_of_status(const Result<management::MemberAnswer>& answer) {
  if (!answer || !management::check_json(answer.value().body)) return std::nullopt;
  try {
    const auto status = nlohmann::json::parse(answer.value().body);
    return status.at("sharding").at("sources_and_sinks").get<std::set<std::string>>();
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace

std::vector<std::string> sources_and_sinks(const config::Config& config) {
  std::vector<std::string> lines;
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics)
      lines.push_back("source " + source.name + " from topic " + topic + " to type " + source.type);
  }
  for (const config::Sink& sink : config.sinks)
    lines.push_back(std::string(before_sink).append(sink.name).append(behind_sink).append(sink.topic));
  return lines;
}

void MemberDifferences::look(Clock::time_point now) {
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
    if (member.lines || (member.asked && now < *member.asked + timeout)) continue;
    member.asked = now;
    lock.unlock();
    shards_.call(name, {"GET", "/v1/status"}, status_timeout,
                 [this, uid = name.uid](const auto& answer) { hear(uid, answer); });
    lock.lock();
  }
}

void MemberDifferences::hear(std::uint64_t uid, const Result<management::MemberAnswer>& answer) {
  const auto lines = lines_of_status(answer);
  const std::lock_guard lock(mutex_);
  const auto member = members_.find(uid);
  if (member == members_.end()) return;
  member->second.is_tried = true;
  if (lines) member->second.lines = lines;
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
    if (!member.lines) continue;
    for (const std::string& line : *member.lines) {
      if (line.starts_with(before_sink))
        names.insert(line.substr(before_sink.size(), line.rfind(behind_sink) - before_sink.size()));
    }
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> MemberDifferences::sentences() const {
  const std::lock_guard lock(mutex_);
  std::set<std::string> lines;
  for (const auto& [uid, member] : members_) {
    if (member.lines) lines.insert(member.lines->begin(), member.lines->end());
  }
  std::vector<std::string> all;
  for (const std::string& line : lines) {
    std::multiset<std::string> lacking;
    for (const auto& [uid, member] : members_) {
      if (member.lines && !member.lines->contains(line)) lacking.insert(member.name);
    }
    if (lacking.empty()) continue;
    std::string& text = all.emplace_back(line + " is missing on");
    for (const std::string& name : lacking) text.append(" ").append(name).append(",");
    text += line.starts_with("source")
                ? " so the partitions of the shards there are not read"
                : " so emits to it wait there, or fail if no log or partition can keep them";
    text += ": make the files alike";
  }
  return all;
}

}  // namespace shoal::control
