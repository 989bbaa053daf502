#include "host/lanes/remote/host_queues.hpp"

#include <algorithm>
#include <utility>

#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::lanes {
namespace {

constexpr std::size_t section_bytes = 128 * 1024;                         // and one envelope more
constexpr std::size_t backlog_kept_bytes = 2 * HostQueues::window_bytes;  // of memory, until the next tick
constexpr std::int64_t link_retry_ns = ns_per_ms;
// A host that has left still waits for replies, and one that has joined may ask before this lane knows it.
constexpr std::int64_t stranger_patience_ns = 10'000 * ns_per_ms;

}  // namespace

void HostQueues::Backlog::pop_until(std::size_t at) {
  first = at;
  if (bytes() == 0 && envelopes.capacity_bytes() <= backlog_kept_bytes) {
    envelopes.clear();
    first = 0;
  } else if (first > bytes() && (bytes() == 0 || first > backlog_kept_bytes)) {
    EnvelopeBuffer rest;
    move_to(rest);
    *this = {std::move(rest), 0};
  }
}

void HostQueues::Backlog::move_to(EnvelopeBuffer& buffer) {
  for (; first < envelopes.bytes(); first += envelopes.at(first).size()) buffer.add(envelopes.at(first));
}

HostQueues::HostQueues(Options options)
    : options_(std::move(options)),
      writer_(*options_.hosts, static_cast<std::uint16_t>(options_.lane.value)) {}

HostQueues::Queue& HostQueues::queue_of(HostIndex host) {
  if (queues_.size() <= host) queues_.resize(host + std::size_t{1});
  if (queues_[host] == nullptr) queues_[host] = std::make_unique<Queue>();
  return *queues_[host];
}

void HostQueues::make_busy(Queue& queue) {
  if (!std::exchange(queue.is_busy, true)) busy_.push_back(&queue);
}

void HostQueues::follow(const Homes& homes) {
  for (const auto& queue : queues_) {
    if (queue != nullptr) queue->is_member = false;
  }
  for (const Homes::Member& member : homes.members) {
    const std::optional<HostIndex> host = options_.hosts->find(member.uid);
    if (!host) continue;
    Queue& queue = queue_of(*host);
    queue.link = member.link;
    queue.is_member = true;
    queue.is_reachable = member.is_reachable;
    queue.stranger_since_ns.reset();
  }
}

bool HostQueues::has_room(HostIndex host, const Envelope& envelope) {
  const Queue& queue = queue_of(host);
  return envelope.is_message() ? queue.messages.bytes() + envelope.size() <= queue_bytes_max
                               : queue.answers.bytes() + envelope.size() <= answers_bytes_max;
}

void HostQueues::add(HostIndex host, const Envelope& envelope) {
  Queue& queue = queue_of(host);
  (stays_behind_messages(envelope.kind()) ? queue.messages : queue.answers).envelopes.add(envelope);
  make_busy(queue);
}

std::size_t HostQueues::flush(std::int64_t now_ns) {
  std::size_t sent = 0;
  std::erase_if(busy_, [&](Queue* queue) {
    while (now_ns >= queue->retry_ns && send_section(*queue, now_ns, sent)) continue;
    queue->is_busy = queue->messages.bytes() + queue->answers.bytes() > 0 || queue->pays;
    if (!queue->is_busy) {
      queue->waits_since_ns.reset();
    } else if (!queue->waits_since_ns) {
      queue->waits_since_ns = now_ns;
    }
    return !queue->is_busy;
  });
  return sent;
}

// Writes envelopes until the section, or so many bytes of them, are reached. Gives where the rest begins.
std::size_t HostQueues::write(Backlog& backlog, std::size_t bytes_max) {
  const std::size_t end = backlog.first + std::min(backlog.bytes(), bytes_max);
  std::size_t at = backlog.first;
  for (; at < end && writer_.bytes().size() < section_bytes; at += backlog.envelopes.at(at).size())
    writer_.add(backlog.envelopes.at(at));
  return at;
}

// False where nothing has left. Messages for a host that does not answer stay: they may get another home.
bool HostQueues::send_section(Queue& queue, std::int64_t now_ns, std::size_t& sent) {
  const bool takes_messages = queue.is_member && queue.is_reachable && queue.sent_bytes < window_bytes;
  queue.retry_ns = 0;
  if (queue.link == nullptr) return false;
  if (!queue.pays && queue.answers.bytes() == 0 && (!takes_messages || queue.messages.bytes() == 0))
    return false;
  queue.retry_ns = now_ns + link_retry_ns;
  if (!queue.link->is_open()) return false;

  writer_.begin(now_ns);
  if (queue.pays) {
    for (const auto& [lane, credit] : queue.owed) writer_.add(lane, credit);
  }
  const std::size_t answers_end = write(queue.answers, answers_bytes_max);
  const std::size_t messages_end =
      write(queue.messages, takes_messages ? window_bytes - queue.sent_bytes : 0);
  if (!queue.link->send(writer_.bytes())) return false;

  queue.retry_ns = 0;
  if (std::exchange(queue.pays, false)) queue.owed.clear();
  Credit due;
  for (std::size_t at = queue.messages.first; at < messages_end;
       at += queue.messages.envelopes.at(at).size()) {
    const Envelope& envelope = queue.messages.envelopes.at(at);
    if (!envelope.is_message()) continue;
    due.add(envelope);
    ++sent;
    if (envelope.kind() == EnvelopeKind::ask) options_.on_sent(envelope);
  }
  queue.sent_bytes += due.bytes;
  queue.sent_tells += due.tells;
  queue.answers.pop_until(answers_end);
  queue.messages.pop_until(messages_end);
  return true;
}

bool HostQueues::is_all_taken() const {
  return std::ranges::none_of(queues_, [](const std::unique_ptr<Queue>& queue) {
    return queue != nullptr && queue->is_member && queue->is_reachable &&
           queue->sent_bytes + queue->messages.bytes() + queue->answers.bytes() > 0;
  });
}

bool HostQueues::needs_retry() const {
  return std::ranges::any_of(busy_, [](const Queue* queue) {
    return queue->retry_ns != 0 && queue->is_member && queue->is_reachable;
  });
}

// What all lanes of this host owe a lane without paying is a quarter of its window at most.
void HostQueues::owe(const LaneAddress& from, const Credit& credit) {
  if (credit.bytes == 0) return;
  Queue& queue = queue_of(from.host);
  Credit& owed = queue.owed[from.lane];
  owed.bytes += credit.bytes;
  owed.tells += credit.tells;
  if (owed.bytes < window_bytes / 4 / options_.lane_count) return;
  queue.pays = true;
  make_busy(queue);
}

void HostQueues::credit(HostIndex host, const Credit& credit) {
  Queue& queue = queue_of(host);
  queue.sent_bytes -= std::min<std::size_t>(queue.sent_bytes, credit.bytes);
  queue.sent_tells -= std::min<std::uint64_t>(queue.sent_tells, credit.tells);
  queue.waits_since_ns.reset();
}

EnvelopeBuffer HostQueues::tick(std::int64_t now_ns) {
  EnvelopeBuffer dropped;
  for (std::unique_ptr<Queue>& queue : queues_) {
    if (queue == nullptr) continue;
    if (!queue->is_busy) {
      queue->messages = {};
      queue->answers = {};
    }
    if (!queue->owed.empty()) {
      queue->pays = true;
      make_busy(*queue);
    }
    if (queue->is_member) continue;
    if (!queue->stranger_since_ns) queue->stranger_since_ns = now_ns;
    // Its messages are taken back when their routes are cut.
    if (now_ns - *queue->stranger_since_ns < stranger_patience_ns || queue->messages.bytes() > 0) continue;
    queue->answers.move_to(dropped);
    std::erase(busy_, queue.get());
    queue.reset();
  }
  return dropped;
}

void HostQueues::take_back(HostIndex host, const std::function<bool(Envelope&)>& takes) {
  Backlog& messages = queue_of(host).messages;
  EnvelopeBuffer rest;
  for (std::size_t at = messages.first; at < messages.envelopes.bytes();
       at += messages.envelopes.at(at).size()) {
    if (!takes(messages.envelopes.at(at))) rest.add(messages.envelopes.at(at));
  }
  messages = {std::move(rest), 0};
}

std::uint64_t HostQueues::take_tells_in_doubt(HostIndex host) {
  return std::exchange(queue_of(host).sent_tells, 0);
}

EnvelopeBuffer HostQueues::take_all() {
  EnvelopeBuffer all;
  for (const auto& queue : queues_) {
    if (queue == nullptr) continue;
    queue->messages.move_to(all);
    queue->answers.move_to(all);
  }
  return all;
}

std::size_t HostQueues::bytes() const {
  std::size_t bytes = 0;
  for (const Queue* queue : busy_) bytes += queue->messages.bytes() + queue->answers.bytes();
  return bytes;
}

std::optional<std::int64_t> HostQueues::waits_since_ns(std::size_t bytes) const {
  std::optional<std::int64_t> since;
  for (const Queue* queue : busy_) {
    if (queue->messages.bytes() + queue->answers.bytes() > bytes)
      since = std::max(since, queue->waits_since_ns);
  }
  return since;
}

}  // namespace shoal::lanes
