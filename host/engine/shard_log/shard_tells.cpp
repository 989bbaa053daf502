#include "host/engine/shard_log/shard_tells.hpp"

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/forwarded_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// The maximum overhead of a block and its type's name in a record.
constexpr std::size_t block_bytes_beside = 48;

}  // namespace

journal::SourcePosition ShardTells::position_of(const TellMark& tell) const {
  return {tell.source,
          TellArrivals::partition_of(tell).value,
          static_cast<std::int64_t>(tell.number),
          arrivals_.low_of(tell).value,
          -1,
          0};
}

void ShardTells::hold(const TellMark& tell) {
  const journal::SourcePosition position = position_of(tell);
  positions_.add(position.source, Partition{position.partition}, {Offset{position.offset}, -1, 0},
                 Offset{position.finished_below});
}

std::uint32_t ShardTells::collect(Turn& turn) {
  if (!turn.sends()) return 0;
  const Catalogue& catalogue = *turn.options().catalogue;
  const bool is_volatile = turn.durable() == nullptr;
  // Without a log, each stay of the shard numbers its tells from 0, and so has to be a new source.
  const std::int64_t began =
      is_volatile ? static_cast<std::int64_t>(
                        (static_cast<std::uint64_t>(turn.abi()->now_ns) + turn.abi()->random) >> 1)
                  : turn.abi()->now_ns / ns_per_ms;
  const std::uint8_t distance = windows_.distance();
  std::uint32_t count = 0;
  turn.outgoing().for_each_since(turn.sending_from().outgoing, [&](Envelope& envelope) {
    if (!envelope.has_tell_mark()) return;
    const Catalogue::Entry& entry = catalogue.at(envelope.type());
    const shoal_bytes body = envelope.body();
    const StoredTell tell{envelope.id(),
                          entry.type->message(envelope.message()).name,
                          is_null(body) ? std::nullopt : std::optional(to_view(body)),
                          envelope.sender_id(),
                          envelope.traceparent(),
                          envelope.request_id(),
                          envelope.event_time_ms(),
                          envelope.behind()};
    TellWindows::Window& window = windows_.window_of(entry.type->log_name, envelope.shard(), began);
    const std::uint64_t number = window.next();
    windows_.add(window, tell, turn.steady_now_ns(), is_volatile ? turn.tag() : 0);
    if (is_volatile) {
      window.queue.set_record(window.queue.size() - 1, journal::Sequence{1});  // it waits for no commit
    } else {
      stage_last(window);
    }
    envelope.set_tell_mark(
        {window.source, type_number_, shard_, false, number, window.first, distance, is_volatile});
    ++count;
  });
  return count;
}

// A partition keeps to the shared windows while they have records, which its later ones must not overtake.
TellMark ShardTells::collect_forward(const Turn& turn, std::string_view type, ShardId receiver,
                                     const StoredTell& tell, std::uint64_t cause) {
  if (!are_forwards_merged() || windows_.shared_forward_bytes() > 0) type = shared_forward_type;
  TellWindows::Window& window = windows_.window_of(type, receiver, turn.abi()->now_ns / ns_per_ms);
  windows_.add(window, tell, turn.steady_now_ns(), cause);
  stage_last(window);
  return {.source = window.source,
          .peer_type = type_number_,
          .peer_shard = shard_,
          .number = window.next() - 1,
          .first_pending = window.first,
          .is_forward = true};
}

void ShardTells::collect_readdressed(const Turn& turn, std::string_view type, ShardId receiver,
                                     const StoredTell& tell) {
  TellWindows::Window& window = windows_.window_of(type, receiver, turn.abi()->now_ns / ns_per_ms);
  windows_.add(window, tell, turn.steady_now_ns());
  stage_last(window);
}

void ShardTells::recover_forwards(Placement& placement) {
  for (const auto& [target, window] : windows_.all()) {
    if (!window.forwards()) continue;
    TellQueue& queue = windows_.window_of(window.type, window.shard, window.began_ms).queue;
    for (std::size_t index = 0; index < queue.size(); ++index) {
      const StoredTell tell = queue.at(index);
      const ForwardedRecord forwarded(tell.body.value_or(""));
      queue.set_cause(index,
                      forward_cause(forwarded.source_number(), Partition{forwarded.record().partition}));
      placement.admits(to_bytes(tell.id), window.shard);
    }
  }
}

void ShardTells::stage_last(TellWindows::Window& window) {
  if (!std::exchange(window.is_staged, true)) {
    staged_.push_back({&window, window.next() - 1});
    staged_bytes_ += window.type.size() + block_bytes_beside;
  }
  staged_bytes_ += window.queue.encoded(window.queue.size() - 1, 1).size();
}

std::span<const journal::TellBlock> ShardTells::blocks(journal::Sequence record) {
  blocks_.clear();
  for (const auto& [window, first] : staged_) {
    const std::size_t index = first - window->first;
    window->queue.set_record(index, record);
    blocks_.push_back(window->block(index, window->next() - first));
  }
  return blocks_;
}

void ShardTells::recorded() {
  for (const Staged& staged : staged_) staged.window->is_staged = false;
  staged_.clear();
  staged_bytes_ = 0;
}

void ShardTells::take_back() {
  for (const auto& [window, first] : staged_) {
    while (window->next() > first) windows_.take_back(*window);
  }
  recorded();
}

}  // namespace shoal::engine
