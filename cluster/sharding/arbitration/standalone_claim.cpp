#include "cluster/sharding/arbitration/standalone_claim.hpp"

#include <algorithm>

#include "cluster/sharding/protocol/wire.hpp"

namespace shoal::sharding {

namespace {

constexpr std::size_t renewals_per_checkpoint = 256;

}  // namespace

void StandaloneClaim::log_claimed(Attempt, std::uint64_t, const std::vector<std::string>& records) {
  updates_ = records;
  renewals_ = std::erase_if(updates_, [](const std::string& bytes) {
    const Result<Message> message = decode(bytes);
    return message && !std::holds_alternative<Update>(message.value());
  });
  record_ = last_cluster_record(records);
  for (const ListedMember& member : record_.members) {
    if (!record_.is_standalone()) record_.down(member.uid);
  }
  record_.writer = self_.uid;
  record_.cluster = cluster_.name;
  record_.data_directory_id = data_directory_id_;
  record_.members = {self_};
  owes_record_ = true;
  state_ = State::holding;
}

void StandaloneClaim::log_committed(Attempt) {
  is_admitted_ = true;
  state_ = record_.members.empty() ? State::ended : State::holding;
}

void StandaloneClaim::log_lost(Attempt, std::string why) {
  failure_ = std::move(why);
  if (state_ != State::ended) state_ = State::watching;
}

Result<void> StandaloneClaim::step(std::int64_t now_ms, Outputs& outputs) {
  if (state_ == State::watching && is_closing_) state_ = State::ended;
  if (state_ == State::watching) return watch(now_ms, outputs);
  if (state_ == State::holding && (now_ms >= next_write_ms_ || owes_record_ || is_closing_))
    write(now_ms, outputs);
  return success();
}

Result<void> StandaloneClaim::watch(std::int64_t now_ms, Outputs& outputs) {
  const std::optional<LogWatch::Observation>& log = watch_.observation();
  if (!log) {
    outputs.reads_log = watch_.poll(now_ms);
    return success();
  }
  const ClusterRecord& found = log->record;
  const bool is_restart = log->is_record_current() && found.is_standalone() &&
                          (found.data_directory_id == data_directory_id_ ||
                           std::ranges::count(found.members, self_.name, &ListedMember::name) > 0);
  if (is_admitted_ ? found.writer != self_.uid : log->is_renewed()) {
    state_ = State::ended;
    return error(ErrorCode::bad_config,
                 "the journal is in use by {}: give this host its own journal.kafka_topic_prefix, or set "
                 "cluster.bind on all hosts that should share the journal",
                 log->owner_text());
  }
  if (log->is_free() || log->has_expired() || log->owner == self_.uid || is_restart) {
    if (Result<void> own = check_cluster(found, cluster_); !own) {
      state_ = State::ended;
      return own;
    }
    attempt_ = Attempt{attempt_.value + 1};
    outputs.log.push_back({LogCommand::Kind::claim, attempt_, {}});
    // The previous process of a restart may still be renewing.
    if (!is_restart || log->is_free() || is_admitted_) outputs.log.back().expected = log->position;
    watch_.reset();
    state_ = State::claiming;
  } else {
    outputs.reads_log = watch_.poll(now_ms);
  }
  return success();
}

void StandaloneClaim::write(std::int64_t now_ms, Outputs& outputs) {
  if (is_closing_) record_.members.clear();
  LogCommand command{LogCommand::Kind::append, attempt_, {}};
  if (++renewals_ >= renewals_per_checkpoint) {
    renewals_ = 0;
    command = {LogCommand::Kind::checkpoint, attempt_, updates_};
    owes_record_ = true;
  }
  command.records.push_back(std::exchange(owes_record_, false) || is_closing_ ? encode(record_)
                                                                              : encode(Renewal{}));
  outputs.log.push_back(std::move(command));
  next_write_ms_ = now_ms + renewal_interval_ms;
  state_ = State::writing;
}

}  // namespace shoal::sharding
