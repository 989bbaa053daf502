#include "host/lanes/ledgers/tell_queue.hpp"

#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {
constexpr std::size_t compacted_at_once = 64;
}

void TellQueue::push(const StoredTell& tell) {
  const std::string_view body = tell.body.value_or(std::string_view());
  tells_.push_back({end_,
                    tell.id.size(),
                    tell.message.size(),
                    body.size(),
                    tell.traceparent.size(),
                    tell.request_id.size(),
                    tell.place.size(),
                    tell.sender_id.size(),
                    tell.cause,
                    tell.event_time_ms,
                    tell.body.has_value(),
                    {}});
  for (const std::string_view part :
       {tell.id, tell.message, body, tell.traceparent, tell.request_id, tell.place, tell.sender_id}) {
    bytes_.append(part);
    end_ += part.size();
  }
}

void TellQueue::pop_front() {
  SHOAL_ASSERT(!empty());
  ++first_;
  if (empty() || (first_ >= compacted_at_once && first_ >= tells_.size() / 2)) compact();
}

// At least as many tells have been popped as remain, so each is moved once on average.
void TellQueue::compact() {
  const std::size_t live_from = empty() ? end_ : tells_[first_].at;
  bytes_.erase(0, live_from - begin_);
  begin_ = live_from;
  tells_.erase(tells_.begin(), tells_.begin() + static_cast<std::ptrdiff_t>(first_));
  first_ = 0;
}

void TellQueue::pop_back() {
  SHOAL_ASSERT(!empty());
  end_ = tells_.back().at;
  bytes_.resize(end_ - begin_);
  tells_.pop_back();
}

StoredTell TellQueue::at(std::size_t index) const {
  SHOAL_ASSERT(index < size());
  const Entry& entry = tells_[first_ + index];
  std::string_view rest = std::string_view(bytes_).substr(entry.at - begin_);
  const auto take = [&rest](std::size_t size) {
    const std::string_view taken = rest.substr(0, size);
    rest.remove_prefix(size);
    return taken;
  };
  StoredTell tell;
  tell.id = take(entry.id_size);
  tell.message = take(entry.message_size);
  const std::string_view body = take(entry.body_size);
  if (entry.has_body) tell.body = body;
  tell.traceparent = take(entry.traceparent_size);
  tell.request_id = take(entry.request_id_size);
  tell.place = take(entry.place_size);
  tell.sender_id = take(entry.sender_id_size);
  tell.cause = entry.cause;
  tell.event_time_ms = entry.event_time_ms;
  return tell;
}

}  // namespace shoal::lanes
