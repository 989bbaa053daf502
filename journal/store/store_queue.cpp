#include "journal/store/store_queue.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <string_view>
#include <utility>

namespace shoal::journal {

namespace {

// A state counts as this much larger, so that a step of a scan over tiny states does not hold up the reads.
constexpr std::size_t walked_bytes_beside = 48;

}  // namespace

template <class Queue, class What>
void StoreQueue::put(Queue& queue, What what) {
  {
    const std::lock_guard lock(mutex_);
    queue.push_back(std::move(what));
  }
  on_command();
}

void StoreQueue::open(StoreShard of, std::vector<OwnedEpoch> epochs) {
  put(commands_, Command(Open{of, std::move(epochs)}));
}

void StoreQueue::write(StoreWrite write) { put(commands_, Command(std::move(write))); }

void StoreQueue::read(StoreShard of, std::vector<std::string> entities) {
  put(reads_, Read{of, std::move(entities)});
}

void StoreQueue::walk(StoreShard of, std::size_t bytes) { put(commands_, Command(Walk{of, bytes})); }

void StoreQueue::close(StoreShard of) { put(commands_, Command(Close{of})); }

void StoreQueue::discard(StoreShard of, std::string why) {
  put(commands_, Command(Discard{of, std::move(why)}));
}

bool StoreQueue::poll(StoreListener& listener) {
  {
    const std::lock_guard lock(mutex_);
    delivering_.swap(outcomes_);
  }
  struct Deliver {
    StoreListener& listener;
    void operator()(const StoreOpened& outcome) const { listener.store_opened(outcome); }
    void operator()(const StatesWritten& outcome) const { listener.states_written(outcome); }
    void operator()(const StatesRead& outcome) const { listener.states_read(outcome); }
    void operator()(const StatesWalked& outcome) const { listener.states_walked(outcome); }
    void operator()(const StoreClosed& outcome) const { listener.store_closed(outcome); }
    void operator()(const StoreFailed& outcome) const { listener.store_failed(outcome); }
    void operator()(const Stuck& outcome) const { listener.store_stuck(outcome.message); }
    void operator()(const GoesOn&) const { listener.store_goes_on(); }
  };
  for (const Outcome& outcome : delivering_) std::visit(Deliver{listener}, outcome);
  const bool came = !delivering_.empty();
  delivering_.clear();
  return came;
}

void StoreQueue::report(Outcome outcome) {
  bool was_empty = false;
  {
    const std::lock_guard lock(mutex_);
    was_empty = outcomes_.empty();
    outcomes_.push_back(std::move(outcome));
  }
  if (was_empty) wake_();
}

void StoreQueue::take_commands() {
  const std::lock_guard lock(mutex_);
  to_read_.swap(reads_);
  while (!commands_.empty()) {
    to_do_.push_back(std::move(commands_.front()));
    commands_.pop_front();
  }
}

bool StoreQueue::work() {
  const bool has_done = work_beside_write();
  if (to_do_.empty() || !done(to_do_.front())) return has_done;
  to_do_.pop_front();
  return true;
}

// Reads run first, because messages are waiting for them. Opening, closing or discarding a shard cancels its
// earlier commands.
bool StoreQueue::work_beside_write() {
  take_commands();
  bool has_done = !to_read_.empty();
  while (!to_read_.empty()) {
    do_read(to_read_.front());
    to_read_.pop_front();
  }
  if (!is_stuck_) return has_done;
  for (auto at = to_do_.begin(); at != to_do_.end();) {
    if (std::holds_alternative<StoreWrite>(*at) || std::holds_alternative<Walk>(*at)) {
      ++at;
      continue;
    }
    const auto shard_of = [](const Command& command) {
      return std::visit([](const auto& one) { return one.of.shard; }, command);
    };
    Command command = std::move(*at);
    const auto is_void = [&](const Command& earlier) { return shard_of(earlier) == shard_of(command); };
    at = to_do_.erase(std::remove_if(to_do_.begin(), at, is_void), std::next(at));
    done(command);
    has_done = true;
  }
  return has_done;
}

// Returns false if the command must be retried.
bool StoreQueue::done(Command& command) {
  if (const auto* open = std::get_if<Open>(&command)) {
    do_open(*open);
  } else if (const auto* walk = std::get_if<Walk>(&command)) {
    do_walk(*walk);
  } else if (const auto* close = std::get_if<Close>(&command)) {
    walks_.erase(close->of.shard);
    if (sweeper_ != nullptr) sweeper_->closed(close->of.shard);
    report(StoreClosed{close->of});
  } else if (const auto* discard = std::get_if<Discard>(&command)) {
    if (!has_failed(discard->of)) fail(discard->of, error(ErrorCode::refused, discard->why));
  } else {
    return do_write(std::get<StoreWrite>(command));
  }
  return true;
}

void StoreQueue::do_open(const Open& command) {
  const LogShard shard = command.of.shard;
  {
    const std::lock_guard lock(mutex_);
    failed_.erase(shard);
  }
  walks_.erase(shard);
  if (sweeper_ != nullptr) sweeper_->opened(shard);
  const auto mark = store_.mark(shard);
  std::string why;
  bool was_outdated = false;
  if (!mark) {
    why = mark.error().message;
  } else if (mark.value()) {
    const MarkVerdict verdict = judge(*mark.value(), command.epochs);
    if (verdict == MarkVerdict::stands) return report(StoreOpened{command.of, mark.value(), {}});
    // A kill leaves such a mark if the log was truncated after the last flush. That is no fault.
    const bool is_behind = !command.epochs.empty() && mark.value()->epoch < command.epochs.front().epoch;
    if (!is_behind) why = text_of(verdict);
    was_outdated = verdict == MarkVerdict::unknown_epoch;
  }
  const auto dropped = store_.drop(shard);
  if (!dropped) return fail(command.of, dropped.error());
  report(StoreOpened{command.of, std::nullopt, std::move(why), was_outdated});
}

bool StoreQueue::do_write(const StoreWrite& command) {
  if (has_failed(command.of)) return true;
  if (command.drops_earlier) {
    if (const auto dropped = store_.drop(command.of.shard); !dropped) {
      fail(command.of, dropped.error());
      return true;
    }
  }
  std::vector<StoredState> states;
  states.reserve(command.states.size());
  for (const ReadState& state : command.states) states.push_back(state.view());
  const auto written =
      store_.write(command.of.shard, {states, command.rows, command.drops_rows}, command.mark);
  if (!written && written.error().code == ErrorCode::refused) {
    fail(command.of, written.error());
    return true;
  }
  if (!written) {
    if (!std::exchange(is_stuck_, true)) report(Stuck{written.error().message});
    return false;
  }
  if (std::exchange(is_stuck_, false)) report(GoesOn{});
  report(StatesWritten{command.of, command.number});
  return true;
}

// Each step has an iterator of its own, because an iterator keeps the database from deleting obsolete files.
void StoreQueue::do_walk(const Walk& command) {
  if (has_failed(command.of)) return;
  std::uint32_t& tag = walks_[command.of.shard];
  const std::unique_ptr<StoreWalk> walk = store_.walk_from(command.of.shard, tag);
  StatesWalked walked{command.of, {}, false};
  for (std::size_t bytes = 0;;) {
    auto next = walk->next();
    if (!next) return fail(command.of, next.error());
    walked.is_end = !next.value();
    if (walked.is_end) break;
    ReadState& state = *next.value();
    const std::uint32_t last_tag = std::exchange(tag, tag_of(state.entity));
    if (bytes >= std::max<std::size_t>(command.bytes, 1) && tag != last_tag) break;
    bytes += walked_bytes_beside + state.entity.size() + state.bytes.size();
    walked.states.push_back(std::move(state));
  }
  if (walked.is_end) walks_.erase(command.of.shard);
  report(std::move(walked));
}

void StoreQueue::do_read(const Read& command) {
  if (has_failed(command.of)) return;
  const std::vector<std::string_view> entities(command.entities.begin(), command.entities.end());
  auto read = store_.read(command.of.shard, entities);
  if (!read) return fail(command.of, read.error());
  StatesRead states{command.of, {}};
  states.states.reserve(entities.size());
  for (std::size_t i = 0; i < command.entities.size(); ++i) {
    auto& state = read.value()[i];
    states.states.emplace_back(command.entities[i],
                               state ? std::make_shared<const ReadState>(std::move(*state)) : nullptr);
  }
  report(std::move(states));
}

bool StoreQueue::has_failed(const StoreShard& of) {
  const std::lock_guard lock(mutex_);
  const auto found = failed_.find(of.shard);
  return found != failed_.end() && found->second >= of.ownership;
}

// The shard's stored states are no longer trusted. If they cannot be dropped either, the shard's mark could
// appear valid later, so the drop is retried when the shard is next opened.
void StoreQueue::fail(const StoreShard& of, const Error& why) {
  walks_.erase(of.shard);
  {
    const std::lock_guard lock(mutex_);
    failed_[of.shard] = of.ownership;
  }
  std::string message = why.message;
  const auto dropped = store_.drop(of.shard);
  if (!dropped && dropped.error().message != message) message += "; " + dropped.error().message;
  report(StoreFailed{of, std::move(message)});
}

}  // namespace shoal::journal
