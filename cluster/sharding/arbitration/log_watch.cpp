#include "cluster/sharding/arbitration/log_watch.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "cluster/sharding/protocol/wire.hpp"

namespace shoal::sharding {

namespace {

constexpr std::int64_t log_read_interval_ms = 500;

}  // namespace

ClusterRecord last_cluster_record(const std::vector<std::string>& records) {
  for (std::size_t index = records.size(); index-- > 0;) {
    Result<Message> message = decode(records[index]);
    if (auto* record = message ? std::get_if<ClusterRecord>(&message.value()) : nullptr)
      return std::move(*record);
  }
  return {};
}

std::string LogWatch::Observation::owner_text() const {
  const auto found = std::ranges::find(record.members, owner, &ListedMember::uid);
  if (found == record.members.end()) return "another host";
  if (record.is_standalone()) return fmt::format("the standalone host {}", found->name);
  return fmt::format("{} at {} of cluster '{}'", found->name, found->address, record.cluster);
}

bool LogWatch::poll(std::int64_t now_ms) {
  if (now_ms < wakeup_ms()) return false;
  is_reading_ = true;
  next_read_ms_ = now_ms + log_read_interval_ms;
  return true;
}

void LogWatch::take(const Result<LogContents>& read, std::int64_t now_ms) {
  is_reading_ = false;
  if (std::exchange(is_read_stale_, false)) return;
  const std::int64_t gap_ms = now_ms - std::exchange(read_ms_, now_ms);
  failure_ = read ? "" : read.error().message;
  if (!read) return;
  const LogContents& log = read.value();
  if (observation_ && observation_->position == log.position) {
    observation_->silent_ms += std::min(gap_ms, renewal_interval_ms);
    return;
  }
  const bool is_same_claim = observation_ && observation_->position.claim == log.position.claim;
  observation_ = Observation{.position = log.position,
                             .owner = log.owner,
                             .record = last_cluster_record(log.records),
                             .since_ms = now_ms,
                             .advances = is_same_claim ? observation_->advances + 1 : 0};
}

void LogWatch::reset() {
  observation_.reset();
  failure_.clear();
  is_read_stale_ = is_reading_;
}

std::string LogWatch::blocker() const {
  if (!failure_.empty()) return fmt::format("the coordinator's log cannot be read: {}", failure_);
  if (!observation_) return "waiting for the journal to respond";
  if (observation_->is_free() || observation_->has_expired()) return "no other host is using the journal";
  if (observation_->advances == 0)
    return fmt::format("waiting for the claim of {} on the journal to expire", observation_->owner_text());
  return fmt::format(
      "{} is renewing its claim on the journal: make sure that the two hosts can reach each other",
      observation_->owner_text());
}

Result<void> check_cluster(const ClusterRecord& record, const ClusterName& own) {
  if (record.cluster.empty() || record.cluster == own.name || record.cluster == own.renamed_from)
    return success();
  return error(
      ErrorCode::refused,
      "cluster.name is '{0}', but the journal belongs to cluster '{1}': give this cluster its own "
      "journal.kafka_topic_prefix or journal.directory, or, to rename the cluster, stop all its hosts "
      "and set cluster.renamed_from = \"{1}\"",
      own.name, record.cluster);
}

}  // namespace shoal::sharding
