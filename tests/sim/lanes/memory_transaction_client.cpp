#include "tests/sim/lanes/memory_transaction_client.hpp"

#include <string_view>
#include <utility>
#include <vector>

namespace shoal::sim {

namespace {

using transactions::Outcome;

// The protocol's clock runs faster than the world's, so that its pauses of seconds fit into a run.
constexpr std::int64_t protocol_speed = 50;
constexpr std::int64_t hang_ns = 8'000'000'000;
constexpr std::uint64_t outage_ns_max = 600'000'000;

Outcome unless_fenced(bool is_accepted) { return {is_accepted ? "" : "fenced"}; }

}  // namespace

MemoryTransactionClient::MemoryTransactionClient(Options options)
    : options_(std::move(options)),
      protocol_({.prefix = "",
                 .host = options_.host,
                 .interval_ns = 10'000'000 * protocol_speed,
                 .transaction_bytes = 1'000,
                 .floors_lag_max = 1,
                 .confirmations = {hang_ns},
                 .wake_lane = [](LaneIndex) {},
                 .warn = [this](const std::string& text) { warn(text); }}) {}

void MemoryTransactionClient::warn(const std::string& text) const {
  options_.trace("warns: " + text);
  const auto number_after = [&text](std::string_view option) {
    return std::stol(text.substr(text.find(option) + option.size()));
  };
  if (text.find("--start-offset") == std::string::npos) return;
  options_.kafka->advise_abort(static_cast<std::size_t>(number_after("--partition")),
                               Offset{number_after("--start-offset")});
}

void MemoryTransactionClient::go_on(std::int64_t now_ns, Faults faults) {
  for (std::uint64_t left = 1 + options_.chance->below(6); left > 0; --left) {
    if (is_dead_ || (faults == Faults::on && now_ns < paused_until_ns_)) return;
    step(now_ns, faults);
  }
}

void MemoryTransactionClient::step(std::int64_t now_ns, Faults faults) {
  Chance& chance = *options_.chance;
  if (calls_.empty()) {
    if (const auto request = protocol_.next(now_ns * protocol_speed))
      std::visit([this](const auto& kind) { plan(kind); }, *request);
    return;
  }
  if (faults == Faults::on) {
    if (chance.once_in(60)) {
      (chance.once_in(4) ? cut_off_until_ns_ : paused_until_ns_) =
          now_ns + static_cast<std::int64_t>(chance.below(outage_ns_max));
      return;
    }
    if (now_ns < cut_off_until_ns_ || chance.once_in(calls_.size() == 1 ? 12 : 60)) return fail(now_ns);
  }
  const Outcome outcome = calls_.front()();
  calls_.pop_front();
  if (!outcome.failure.empty()) calls_.clear();
  if (!calls_.empty()) return;
  options_.trace(outcome.failure.empty() ? "its request succeeds" : "its request fails: " + outcome.failure);
  protocol_.complete(outcome, now_ns * protocol_speed);
}

// The call may have arrived, and a retry of it may still arrive.
void MemoryTransactionClient::fail(std::int64_t now_ns) {
  Chance& chance = *options_.chance;
  if (chance.once_in(2)) calls_.front()();
  if (chance.once_in(2)) options_.kafka->delay(calls_.front());
  const bool is_in_doubt = calls_.size() == 1 && options_.bug != LaneBug::trusts_lost_marks;
  calls_.clear();
  options_.trace("its request gets no answer");
  if (chance.once_in(4)) return protocol_.abandon("the call has not returned", now_ns * protocol_speed);
  protocol_.complete({.failure = "no answer", .may_have_committed = is_in_doubt}, now_ns * protocol_speed);
}

void MemoryTransactionClient::die() {
  is_dead_ = true;
  if (!calls_.empty() && options_.chance->once_in(2)) options_.kafka->delay(calls_.front());
}

// A late call must not replace the producer of a later request.
void MemoryTransactionClient::plan(const transactions::InitProducer& request) {
  options_.trace("initializes " + request.transactional_id);
  producer_ = std::make_shared<MemoryTransactions::Producer>();
  calls_.emplace_back([kafka = options_.kafka, producer = producer_, id = request.transactional_id] {
    *producer = kafka->init(id);
    return Outcome{};
  });
}

void MemoryTransactionClient::plan(const transactions::Fence& request) {
  options_.trace("fences " + request.transactional_id);
  if (options_.bug == LaneBug::reads_mark_before_fence) {
    marks_before_fence_ = options_.kafka->marks();
    calls_.assign(12, [] { return Outcome{}; });  // the fence takes a while to arrive
  }
  calls_.emplace_back([kafka = options_.kafka, id = request.transactional_id, bug = options_.bug] {
    if (bug != LaneBug::skips_fence) kafka->init(id);
    return Outcome{};
  });
}

void MemoryTransactionClient::plan(const transactions::ReadMarks& request) {
  options_.trace("reads marks of " + request.place.topic);
  std::vector<MemoryTransactions::MarkKey> keys;
  for (const engine::EmitStreamId& stream : request.streams) keys.push_back(key_of(request.place, stream));
  std::vector<transactions::Search> searches;
  if (options_.may_read_outputs) searches = request.searches;
  calls_.emplace_back([kafka = options_.kafka, keys, searches, bug = options_.bug,
                       early = std::exchange(marks_before_fence_, {})]() mutable {
    Outcome outcome;
    for (const MemoryTransactions::MarkKey& key : keys) {
      const std::optional<std::uint64_t> mark = early ? (*early)[key] : kafka->read_mark(key);
      if (!mark) return Outcome{"an open transaction holds a mark"};
      outcome.marks.emplace_back(*mark);
    }
    transactions::search_emits(*kafka, searches, outcome).value();
    for (auto& [shard, found] : outcome.found) {
      if (bug == LaneBug::trusts_commits) found.aborted.clear();
      if (bug == LaneBug::trusts_aborted_marks) found.readable_max = {};
    }
    return outcome;
  });
}

void MemoryTransactionClient::plan(const transactions::ReadEnds& request) {
  calls_.emplace_back([kafka = options_.kafka, request] {
    Outcome outcome;
    transactions::read_ends(*kafka, request, outcome).value();
    return outcome;
  });
}

// A broker refuses a whole produce request, which here has up to three emits.
void MemoryTransactionClient::plan(const transactions::Transaction& request) {
  MemoryTransactions* kafka = options_.kafka;
  if (request.floors->empty()) {
    calls_.emplace_back([kafka] {
      Outcome outcome{.has_begun = false};
      transactions::read_ends(*kafka, {{MemoryTransactions::topic}}, outcome).value();
      return outcome;
    });
    return;
  }
  const auto written = std::make_shared<transactions::OutputOffsets>();
  std::vector<shoal_header> headers;
  std::vector<transactions::Refusal> together;
  for (const transactions::Transaction::Part& part : request.parts) {
    options_.trace("sends " + part.place.topic + "/" + std::to_string(part.stream.shard.shard.value) +
                   " through " + std::to_string(part.mark.value));
    for (const auto& [batch, first, end] : part.slices) {
      for (std::size_t at = first; at < end; ++at) {
        const engine::OutboxRecord emit = batch->emits.record_at(at, headers);
        const bool begins_record = at == first || batch->sequences[at] != batch->sequences[at - 1];
        if ((request.is_probe && begins_record) || request.waits_before(at) || together.size() == 3)
          together.clear();
        together.push_back({part.stream, batch->sequences[at], emit.output, at});
        calls_.emplace_back([kafka, producer = *producer_, together, written,
                             record = sunk_record_of(emit.key, emit.value, emit.headers)] {
          if (kafka->refuses(record)) return Outcome{.failure = "refused", .refusals = together};
          return unless_fenced(kafka->send(producer, record, *written));
        });
        if (options_.bug == LaneBug::splits_turns && options_.chance->once_in(20)) plan_commit(written);
      }
    }
  }
  for (const transactions::Transaction::Part& part : request.parts) {
    calls_.emplace_back(
        [kafka, producer = *producer_, key = key_of(part.place, part.stream), mark = part.mark] {
          return unless_fenced(kafka->add_mark(producer, key, mark.value));
        });
  }
  plan_commit(written);
}

void MemoryTransactionClient::plan_commit(std::shared_ptr<transactions::OutputOffsets> written) {
  calls_.emplace_back([kafka = options_.kafka, producer = *producer_, written = std::move(written)] {
    return kafka->commit(producer) ? Outcome{.written = *written} : Outcome{"fenced"};
  });
}

MemoryTransactions::MarkKey MemoryTransactionClient::key_of(const transactions::MarkPlace& place,
                                                            const engine::EmitStreamId& stream) const {
  const bool is_foreign = options_.bug == LaneBug::takes_foreign_marks;
  return {is_foreign ? MemoryTransactions::foreign_group : place.group, place.topic,
          stream.shard.shard.value};
}

}  // namespace shoal::sim
