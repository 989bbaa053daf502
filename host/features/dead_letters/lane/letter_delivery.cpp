#include "host/features/dead_letters/lane/letter_delivery.hpp"

#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

namespace shoal::engine {
namespace {

constexpr std::size_t letter_request_bytes = 128 * 1024;  // unless one letter is larger
constexpr std::size_t letter_window_bytes = 1024 * 1024;  // in flight; half of a lane's inbox

std::optional<ShardId> shard_of_letter(const Letter& letter, Placement& placement) {
  // The type may have had more shards. Each of the present ones then has the letter's history.
  if (letter.kind == LetterKind::emit) return ShardId{letter.shard % placement.shard_count()};
  if (!is_entity_id(letter.entity, placement)) return std::nullopt;
  return placement.home(to_bytes(letter.entity));
}

// The letters that their issuers have not confirmed, by index. The outcome is `obsolete` or `retry`.
using IssuerVetoes = std::map<std::size_t, LetterOutcome>;

// Each shard has at most one request in flight, which keeps its letters in order.
class LetterRequests : public std::enable_shared_from_this<LetterRequests> {
 public:
  explicit LetterRequests(LetterDelivery delivery) : delivery_(std::move(delivery)) {
    std::map<std::string, Result<Catalogue::Entry>> types;
    for (std::size_t index = 0; index < letters_.size(); ++index) {
      const std::string& name = letters_[index].type;
      if (!types.contains(name)) types.emplace(name, delivery_.find_type(name));
      results_.push_back(route(index, types.at(name)));
    }
  }

  void start(IssuerVetoes vetoes) {
    const std::lock_guard lock(mutex_);
    vetoes_ = std::move(vetoes);
    for (auto& [key, queue] : queues_) ready_.push_back(&queue);
    send_ready();
  }

 private:
  struct Queue {
    Catalogue::Entry type;
    ShardId shard;
    std::deque<std::size_t> unsent{};
    std::vector<std::size_t> sent{};
    std::set<std::string_view> delayed{};  // the receivers that have a letter with the outcome `retry`
  };

  LetterResult route(std::size_t index, const Result<Catalogue::Entry>& found) {
    if (!found)
      return {found.error().code == ErrorCode::not_found ? LetterOutcome::unknown_type
                                                         : LetterOutcome::retry};
    const Catalogue::Entry& type = found.value();
    const std::optional<ShardId> shard = shard_of_letter(letters_[index], *type.placement);
    if (!shard) return {LetterOutcome::no_receiver};
    const std::pair key(type.type->number, *shard);
    if (!queues_.contains(key)) queues_.emplace(key, Queue{type, *shard});
    queues_.at(key).unsent.push_back(index);
    return {LetterOutcome::retry, type.is_durable};
  }

  void send_ready() {
    for (; !ready_.empty() && bytes_in_flight_ < letter_window_bytes; ready_.pop_front())
      send(*ready_.front());
    if (bytes_in_flight_ > 0) return;
    for (const auto& [index, outcome] : vetoes_) {
      if (results_[index].outcome != LetterOutcome::settled || delivery_.action == LetterAction::confirm)
        results_[index].outcome = outcome;
    }
    delivery_.done(std::move(results_));
  }

  std::string next_request(Queue& queue) {
    std::string request = begin_letter_request(delivery_.action);
    queue.sent.clear();
    for (; !queue.unsent.empty() && queue.sent.size() < letters_in_request_max; queue.unsent.pop_front()) {
      const std::size_t index = queue.unsent.front();
      if (queue.delayed.contains(letters_[index].entity)) continue;
      if (delivery_.action == LetterAction::replay && vetoes_.contains(index)) {
        if (vetoes_.at(index) == LetterOutcome::retry) queue.delayed.insert(letters_[index].entity);
        continue;
      }
      const std::size_t before = request.size();
      put_letter(request, delivery_.action, letters_[index]);
      if (request.size() <= (queue.sent.empty() ? records_body_bytes_max : letter_request_bytes)) {
        queue.sent.push_back(index);
        continue;
      }
      request.resize(before);
      if (!queue.sent.empty()) break;
      results_[index].outcome = LetterOutcome::refused;
    }
    return request;
  }

  void send(Queue& queue) {
    Message message;
    const std::size_t bytes = message.body.emplace(next_request(queue)).size();
    if (queue.sent.empty()) return;
    message.type = queue.type.type->number;
    message.shard = queue.shard;
    message.id = "_";  // every message needs an id
    message.message = letters_message;
    message.deadline = delivery_.deadline;
    message.on_reply = [self = shared_from_this(), &queue, bytes](const Result<Reply>& reply) {
      const std::lock_guard lock(self->mutex_);
      self->bytes_in_flight_ -= bytes;
      if (reply && reply.value().status == SHOAL_STATUS_OK) self->take_outcomes(queue, reply.value().body);
      self->send_ready();
    };
    if (delivery_.put(*queue.type.placement, message)) bytes_in_flight_ += bytes;
  }

  void take_outcomes(Queue& queue, std::string_view reply) {
    const auto outcomes = decode_letter_outcomes(reply);
    if (!outcomes || outcomes->size() != queue.sent.size()) return;
    for (std::size_t i = 0; i < outcomes->size(); ++i) {
      results_[queue.sent[i]].outcome = (*outcomes)[i];
      if ((*outcomes)[i] == LetterOutcome::retry) queue.delayed.insert(letters_[queue.sent[i]].entity);
    }
    ready_.push_back(&queue);
  }

  const LetterDelivery delivery_;
  const std::vector<Letter>& letters_ = *delivery_.letters;
  std::mutex mutex_;  // guards the following members
  std::vector<LetterResult> results_;
  IssuerVetoes vetoes_;
  std::map<std::pair<TypeNumber, ShardId>, Queue> queues_;
  std::deque<Queue*> ready_;
  std::size_t bytes_in_flight_ = 0;
};

}  // namespace

std::string issuing_type(const Letter& letter) {
  const auto sender = letter.id.issuer() ? letter.header(letter_header::sender_type) : std::nullopt;
  return sender ? std::string(*sender) : letter.type;
}

void deliver_letters(LetterDelivery delivery) {
  const auto probes = std::make_shared<std::vector<Letter>>();
  std::vector<std::size_t> indexes;
  for (std::size_t index = 0; index < delivery.letters->size(); ++index) {
    const Letter& letter = (*delivery.letters)[index];
    const auto issuer = letter.id.issuer();
    if (!issuer || delivery.action == LetterAction::discard) continue;
    // Like the letter of an emit, a probe is addressed to a shard.
    probes->push_back({.record = {},
                       .id = letter.id.at_issuer(),
                       .kind = LetterKind::emit,
                       .type = issuing_type(letter),
                       .shard = *issuer});
    indexes.push_back(index);
  }
  LetterDelivery to_issuers{LetterAction::check, probes,       delivery.deadline,
                            delivery.find_type,  delivery.put, {}};
  to_issuers.done = [to_receivers = std::make_shared<LetterRequests>(std::move(delivery)),
                     indexes = std::move(indexes)](const std::vector<LetterResult>& results) {
    IssuerVetoes vetoes;
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i].outcome == LetterOutcome::obsolete || results[i].outcome == LetterOutcome::retry)
        vetoes.emplace(indexes[i], results[i].outcome);
    }
    to_receivers->start(std::move(vetoes));
  };
  std::make_shared<LetterRequests>(std::move(to_issuers))->start({});
}

}  // namespace shoal::engine
