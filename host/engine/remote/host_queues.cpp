#include "host/engine/remote/host_queues.hpp"

#include <algorithm>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {
namespace {

constexpr std::size_t section_bytes = 128 * 1024;  // and one envelope more
constexpr std::size_t backlog_retained_bytes =
    2 * HostQueues::window_bytes;  // of memory, until the next tick
constexpr std::int64_t link_retry_ns = ns_per_ms;
// A host that has left still waits for replies, and one that has joined may ask before this lane knows it.
constexpr std::int64_t stranger_timeout_ns = 10'000 * ns_per_ms;

}  // namespace

void HostQueues::Backlog::pop_until(std::size_t at) {
  first = at;
  if (bytes() == 0 && envelopes.capacity_bytes() <= backlog_retained_bytes) {
    envelopes.clear();
    first = 0;
  } else if (first > bytes() && (bytes() == 0 || first > backlog_retained_bytes)) {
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
  if (queues_[host] == nullptr) {
    queues_[host] = std::make_unique<Queue>();
    queues_[host]->host = host;
  }
  return *queues_[host];
}

void HostQueues::make_busy(Queue& queue) {
  if (!std::exchange(queue.is_busy, true)) busy_.push_back(&queue);
}

void HostQueues::follow() {
  const Members& members = *options_.members;
  for (const std::set<HostIndex>* hosts : {&members.reachable(), &members.unreachable()}) {
    for (const HostIndex host : *hosts) {
      Queue& queue = queue_of(host);
      queue.link = members.find(host)->link;
      queue.stranger_since_ns.reset();
    }
  }
}

bool HostQueues::has_capacity(HostIndex host, const Envelope& envelope) {
  const Queue& queue = queue_of(host);
  return envelope.is_message()
             ? queue.messages.bytes() + envelope.size() <= queue_bytes_max || queue.messages.bytes() == 0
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
    queue->is_busy =
        queue->messages.bytes() + queue->answers.bytes() > 0 || queue->pays || !queue->pieces.empty();
    if (!queue->is_busy) {
      queue->waits_since_ns.reset();
    } else if (!queue->waits_since_ns) {
      queue->waits_since_ns = now_ns;
    }
    return !queue->is_busy;
  });
  return sent;
}

template <class Report>
void HostQueues::broadcast(std::span<const Report> reports) {
  while (!reports.empty()) {
    writer_.begin(0);
    for (; !reports.empty() && writer_.bytes().size() < section_bytes; reports = reports.subspan(1))
      writer_.add(reports.front());
    for (const HostIndex host : options_.members->reachable()) {
      const std::shared_ptr<HostLink>& link = queue_of(host).link;
      if (link != nullptr && link->is_open()) link->send(writer_.bytes());
    }
  }
}

template void HostQueues::broadcast(std::span<const WatermarkReport>);
template void HostQueues::broadcast(std::span<const Frontier>);

// Writes envelopes until the section is full or `bytes_max` is reached. Returns the offset of the remainder.
[[gnu::flatten]] std::size_t HostQueues::write(Backlog& backlog, std::size_t bytes_max) {
  const std::size_t end = backlog.first + std::min(backlog.bytes(), bytes_max);
  std::size_t at = backlog.first;
  for (; at < end && writer_.bytes().size() < section_bytes; at += backlog.envelopes.at(at).size())
    writer_.add(backlog.envelopes.at(at));
  return at;
}

// Returns false if nothing was sent. Messages for an unreachable host stay queued: they may get another home.
bool HostQueues::send_section(Queue& queue, std::int64_t now_ns, std::size_t& sent) {
  const bool takes_messages = options_.members->is_reachable(queue.host) && queue.sent_bytes < window_bytes;
  queue.retry_ns = 0;
  if (queue.link == nullptr) return false;
  if (!queue.pays && queue.answers.bytes() == 0 && queue.pieces.empty() &&
      (!takes_messages || queue.messages.bytes() == 0))
    return false;
  queue.retry_ns = now_ns + link_retry_ns;
  if (!queue.link->is_open()) return false;
  if (!queue.pieces.empty()) {
    if (!queue.pieces.send(*queue.link, static_cast<std::uint16_t>(options_.lane.value))) return false;
    queue.retry_ns = 0;
    return true;
  }

  writer_.begin(now_ns);
  const std::size_t answers_end = write(queue.answers, answers_bytes_max);
  // The credit for a returned tell must not be sent before that tell, because this host may die in between.
  const bool pays_tells = answers_end == queue.answers.envelopes.bytes();
  const auto credit_of = [pays_tells](const Owed& owed) {
    const std::int64_t tells = pays_tells ? std::clamp<std::int64_t>(owed.tells, 0, UINT32_MAX) : 0;
    return Credit{owed.bytes, static_cast<std::uint32_t>(tells)};
  };
  if (queue.pays) {
    for (const auto& [lane, owed] : queue.owed) {
      if (owed.is_due()) writer_.add(lane, credit_of(owed));
    }
  }
  const std::size_t messages_end =
      write(queue.messages, takes_messages ? window_bytes - queue.sent_bytes : 0);
  if (writer_.bytes().size() > HostLink::bytes_max) {
    queue.pieces.assign(writer_.bytes());
  } else if (!queue.link->send(writer_.bytes())) {
    return false;
  }

  queue.retry_ns = 0;
  if (std::exchange(queue.pays, false)) {
    for (auto& [lane, owed] : queue.owed) owed = {0, owed.tells - credit_of(owed).tells};
  }
  sent += note_sent(queue, answers_end, messages_end);
  queue.answers.pop_until(answers_end);
  queue.messages.pop_until(messages_end);
  return true;
}

// Notes that the envelopes before these offsets were sent. Returns the number of messages.
std::size_t HostQueues::note_sent(Queue& queue, std::size_t answers_end, std::size_t messages_end) const {
  const EnvelopeBuffer& answers = queue.answers.envelopes;
  for (std::size_t at = queue.answers.first; at < answers_end; at += answers.at(at).size()) {
    if (answers.at(at).kind() == EnvelopeKind::returned && answers.at(at).is_plain_tell()) ++queue.sent_tells;
  }
  const EnvelopeBuffer& messages = queue.messages.envelopes;
  std::size_t sent = 0;
  Credit due;
  for (std::size_t at = queue.messages.first; at < messages_end; at += messages.at(at).size()) {
    const Envelope& envelope = messages.at(at);
    if (!envelope.is_message()) continue;
    due.add(envelope);
    ++sent;
    if (envelope.kind() == EnvelopeKind::ask) options_.on_sent(queue.host, envelope);
  }
  queue.sent_bytes += due.bytes;
  queue.sent_tells += due.tells;
  return sent;
}

bool HostQueues::is_all_taken() const {
  return std::ranges::none_of(queues_, [this](const std::unique_ptr<Queue>& queue) {
    return queue != nullptr && options_.members->is_reachable(queue->host) &&
           queue->sent_bytes + queue->messages.bytes() + queue->answers.bytes() > 0;
  });
}

bool HostQueues::needs_retry() const {
  return std::ranges::any_of(busy_, [this](const Queue* queue) {
    return queue->retry_ns != 0 && options_.members->is_reachable(queue->host);
  });
}

// The unsent credits of all lanes of this host are at most a quarter of a sender's window.
void HostQueues::owe_capacity(const LaneAddress& to, std::uint32_t bytes) {
  if (bytes == 0) return;
  Queue& queue = queue_of(to.host);
  Owed& owed = queue.owed[to.lane];
  owed.bytes += bytes;
  if (owed.bytes < window_bytes / 4 / options_.lane_count) return;
  queue.pays = true;
  make_busy(queue);
}

void HostQueues::owe_tells(const LaneAddress& to, std::int64_t tells) {
  queue_of(to.host).owed[to.lane].tells += tells;
}

// A credit does not identify its tells. It is applied first to those already counted as in doubt, so that
// none stays uncounted if the host comes back and is lost again.
void HostQueues::credit(HostIndex host, const Credit& credit) {
  Queue& queue = queue_of(host);
  queue.sent_bytes -= std::min<std::size_t>(queue.sent_bytes, credit.bytes);
  const std::uint64_t doubted = std::min<std::uint64_t>(queue.doubted_tells, credit.tells);
  queue.doubted_tells -= doubted;
  queue.sent_tells -= std::min(queue.sent_tells, credit.tells - doubted);
  if (credit.bytes > 0) queue.waits_since_ns.reset();
}

void HostQueues::pay_all() {
  for (const auto& queue : queues_) {
    if (queue == nullptr) continue;
    if (std::ranges::none_of(queue->owed, [](const auto& lane) { return lane.second.is_due(); })) continue;
    queue->pays = true;
    make_busy(*queue);
  }
}

EnvelopeBuffer HostQueues::tick(std::int64_t now_ns) {
  EnvelopeBuffer dropped;
  for (std::unique_ptr<Queue>& queue : queues_) {
    if (queue == nullptr) continue;
    if (!queue->is_busy) {
      queue->messages = {};
      queue->answers = {};
    }
    if (options_.members->find(queue->host) != nullptr) continue;
    if (!queue->stranger_since_ns) queue->stranger_since_ns = now_ns;
    // Its messages are taken back when their routes are cut.
    if (now_ns - *queue->stranger_since_ns < stranger_timeout_ns || queue->messages.bytes() > 0) continue;
    queue->answers.move_to(dropped);
    std::erase(busy_, queue.get());
    queue.reset();
  }
  pay_all();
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
  Queue& queue = queue_of(host);
  queue.doubted_tells += queue.sent_tells;
  return std::exchange(queue.sent_tells, 0);
}

void HostQueues::depart(HostIndex host) {
  if (!queue_of(host).lacks_flush_ack) take_tells_in_doubt(host);
}

std::vector<HostIndex> HostQueues::hosts_with_tells() const {
  std::vector<HostIndex> hosts;
  for (const auto& queue : queues_) {
    if (queue != nullptr && queue->sent_tells > 0) hosts.push_back(queue->host);
  }
  return hosts;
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

}  // namespace shoal::engine
