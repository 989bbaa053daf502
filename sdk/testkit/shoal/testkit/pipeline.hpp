#pragma once
// Pipeline hosts all entity types of a module in a test, and delivers the tells, asks, forwards and replies
// between them. Each call runs turns on the calling thread, in the order in which their messages were sent,
// until no message is left. Not thread-safe.
//
//   shoal::testkit::Pipeline pipeline;
//   auto trace = pipeline.record("line", "text", {.key = "hamlet", .value = "to be or not to be"});
//   EXPECT_EQ(trace.emits.size(), 6U);
//   EXPECT_EQ(pipeline.ask("word", "be", "get").reply->body, R"({"count":2})");
//
// It does not simulate durability, and does not deduplicate request ids.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "shoal/testkit/kit.hpp"

namespace shoal::testkit {

// See KitOptions for the other members.
struct PipelineOptions {
  std::map<std::string, Table> configs = {};  // each type's `config` table, by type name
  Table module_config = {};
  std::optional<std::vector<std::string>> sinks = {};
  Timestamp now = KitOptions{}.now;
  std::uint64_t seed = 1;
  const shoal_module* module = nullptr;
  // The number of workers, by type name. `kit(type).start(id)` starts a worker.
  std::map<std::string, std::uint32_t> workers = {};
  // The `time` of each type's sources, and each type's `upstream`. Either makes a type timed.
  std::map<std::string, TimeFrom> time = {};
  std::map<std::string, std::vector<std::string>> upstream = {};
  LateRecords late_records = LateRecords::refuse;
};

// Everything that one call of a Pipeline caused.
struct Trace {
  struct Step {
    std::string type;
    Turn turn;
  };

  // True if no turn failed or rejected its message.
  bool ok() const {
    return std::all_of(steps.begin(), steps.end(), [](const Step& step) { return step.turn.ok(); });
  }

  std::vector<Step> steps;         // all turns, in order
  std::vector<Emit> emits;         // of all turns, in order
  std::optional<ReplyData> reply;  // for Pipeline::ask, unless it is still pending
  // Messages to types that the module does not have. Complete the asks with Pipeline::answer or `refuse`.
  std::vector<Message> external_tells;
  std::vector<Ask> external_asks;
};

class Pipeline {
 public:
  // Initializes the module once, and configures all of its types. Throws Misuse like Kit's constructor.
  explicit Pipeline(const PipelineOptions& options = {})
      : shared_(std::make_shared<SharedHost>(options.module, options.module_config)),
        upstream_(options.upstream) {
    for (const auto& [type, config] : options.configs) shared_->module.type(type);
    for (const auto& [type, count] : options.workers) shared_->module.type(type);
    for (const auto& [type, time] : options.time) shared_->module.type(type);
    for (const shoal_entity_type& type : shared_->module.types()) {
      KitOptions own{.sinks = options.sinks, .now = options.now, .seed = options.seed + kits_.size()};
      if (options.configs.contains(type.name)) own.config = options.configs.at(type.name);
      if (options.workers.contains(type.name)) own.workers = options.workers.at(type.name);
      if (upstream_.contains(type.name)) own.time = TimeFrom::timestamp;
      if (options.time.contains(type.name)) own.time = options.time.at(type.name);
      own.late_records = options.late_records;
      kits_.emplace(type.name, std::unique_ptr<Kit>(new Kit(shared_, type.name, own)));
      std::vector<std::string>& downstream = kits_.at(type.name)->downstream_.emplace();
      for (const auto& [receiver, senders] : upstream_) {
        if (std::find(senders.begin(), senders.end(), type.name) != senders.end())
          downstream.push_back(receiver);
      }
    }
    require(!kits_.empty(), "the module has no entity types");
    for (const auto& [type, senders] : options.upstream) add_stage(type, 0);
    for (const auto& [type, one] : kits_) {
      if (one->time_ != TimeFrom::none) add_stage(type, 0);
    }
    shared_->host.end_setup();
  }
  Pipeline(const Pipeline&) = delete;
  Pipeline& operator=(const Pipeline&) = delete;

  // Gives access to a type's state, events, log and metrics. Messages from turns that the test runs directly
  // on this kit are not delivered. Throws Misuse for an unknown type.
  Kit& kit(std::string_view type) { return *kits_.at(shared_->module.type(type).name); }

  // These deliver one message, and then all messages that it causes. They throw Misuse for an unknown message
  // name, and after 100,000 turns.
  Trace record(std::string_view type, std::string_view message, RecordInput input) {
    Kit& target = kit(type);
    return run(target, target.record(message, std::move(input)));
  }
  Trace tell(std::string_view type, std::string_view id, std::string_view message, Body body = {}) {
    Kit& target = kit(type);
    return run(target, target.tell(id, message, body));
  }
  Trace ask(std::string_view type, std::string_view id, std::string_view message, Body body = {}) {
    Kit& target = kit(type);
    Trace trace = run(target, target.ask(id, message, body));
    trace.reply = reply_to(trace);
    return trace;
  }
  // The typed forms, in which `To` is as for Context::tell.
  template <class To, class Sent>
  Trace tell(std::string_view id, const Sent& message) {
    using Route = detail::Route<To, Sent>;
    return tell(Route::type, id, Route::name, kit(Route::type).template encoded<To>(message));
  }
  template <class To, class Sent>
  Asked<Trace, To, Sent> ask(std::string_view id, const Sent& message) {
    using Route = detail::Route<To, Sent>;
    return {ask(Route::type, id, Route::name, kit(Route::type).template encoded<To>(message))};
  }
  // See Kit::repeat.
  Trace repeat(std::string_view type, std::string_view id) {
    Kit& target = kit(type);
    return run(target, target.repeat(id));
  }
  // The reply to an earlier Pipeline::ask, even if a later call caused it; std::nullopt while it is pending.
  std::optional<ReplyData> reply_to(const Trace& ask) const {
    require(!ask.steps.empty(), "reply_to: the trace is empty");
    return kits_.at(ask.steps.front().type)->reply_to(ask.steps.front().turn);
  }

  // Completes an ask from Trace::external_asks.
  Trace answer(const Ask& ask, std::string_view body, const Codec& codec) {
    return complete_external(ask, {Status::ok, codec.id, std::string(body)});
  }
  Trace refuse(const Ask& ask, Status status, std::string_view reason) {
    require(status != Status::ok, "refuse: the status must be an error");
    return complete_external(ask, {status, SHOAL_CODEC_BYTES, std::string(reason)});
  }

  // Advances the clock of all types. Timers, reminders and timeouts fire in order, and the messages of each
  // are delivered before the next one fires.
  Trace advance(Milliseconds duration) {
    require(duration >= Milliseconds::zero(), "advance: the duration is negative");
    const std::int64_t until_ms = now().time_since_epoch().count() + duration.count();
    Trace trace;
    while (fire_next(until_ms, trace)) drain(trace);
    set_time(until_ms);
    return trace;
  }
  Timestamp now() const { return kits_.begin()->second->now(); }

  // Like Kit::advance_watermark, for all sources. It fires the alarms of each type, and delivers their
  // messages, before those of the types downstream. A failed alarm, an open ask or waiting input holds those
  // types back; call it again after that has ended.
  Trace advance_watermark(Timestamp watermark) {
    require(!stages_.empty(), "advance_watermark: no type is timed; set the pipeline's option `time`");
    Trace trace;
    for (Kit* stage : stages_) {
      Timestamp input = watermark;
      for (const std::string& sender : upstream_[stage->type().name])
        input = std::min(input, output_watermark(kit(sender)));
      stage->watermark_ = std::max(stage->watermark_, input);
      std::set<std::string> failed;
      while (stage->fire_alarms(failed, [&](Turn turn) { collect(*stage, std::move(turn), trace); }))
        drain(trace);
    }
    return trace;
  }

  // True if Kit::empty is true for all types but workers.
  bool empty() const {
    return std::all_of(kits_.begin(), kits_.end(),
                       [](const auto& one) { return one.second->workers_ || one.second->empty(); });
  }

 private:
  static constexpr std::size_t turns_max = 100'000;

  // An entity's ask. The pipeline takes it over from the Kit, so that it outlives its entity as in a host.
  struct PendingAsk {
    Kit* asker;
    Kit::OpenAsk open;
    // An ask with `retry_for` is repeated after the same pauses as in a host, but without jitter.
    std::int64_t pause_ms = 250;
    std::int64_t retry_at_ms = INT64_MAX;
  };
  struct Outgoing {
    Message message;
    std::optional<std::uint64_t> ask_number;
    Receipt receipt = Receipt::none;
    std::string sender_type = {};
    std::string sender_id = {};
  };

  void add_stage(const std::string& type, std::size_t depth) {
    Kit* stage = &kit(type);
    require(stage->time_ != TimeFrom::none, "upstream: type '" + type + "' is not timed");
    require(depth <= kits_.size(), "upstream: the types form a cycle");
    if (std::find(stages_.begin(), stages_.end(), stage) != stages_.end()) return;
    for (const std::string& sender : upstream_[type]) add_stage(sender, depth + 1);
    stages_.push_back(stage);
  }

  Timestamp output_watermark(const Kit& stage) const {
    Timestamp least = stage.input_watermark();
    const auto hold = [&](std::optional<Timestamp> time) { least = std::min(least, time.value_or(least)); };
    if (!stage.alarms_.by_time().empty()) hold(stage.alarms_.by_time().begin()->first);
    for (const auto& [number, pending] : pending_) {
      if (pending.asker == &stage) hold(pending.open.ask.event_time);
    }
    for (const auto& [id, queue] : stage.ask_queues_) {
      for (const Kit::OrderedAsk& ordered : queue.asks) hold(ordered.ask.event_time);
    }
    return least;
  }

  Trace run(Kit& source, Turn first) {
    Trace trace;
    collect(source, std::move(first), trace);
    drain(trace);
    return trace;
  }

  Trace complete_external(const Ask& ask, ReplyData reply) {
    require(is_open(ask.number), "ask '" + ask.message + "' is no longer pending");
    complete(ask.number, std::move(reply));
    Trace trace;
    drain(trace);
    return trace;
  }

  bool is_open(std::uint64_t ask_number) const {
    const auto found = shared_->replies.find(ask_number);
    return found != shared_->replies.end() && !found->second;
  }

  void complete(std::uint64_t ask_number, ReplyData reply) {
    if (is_open(ask_number)) shared_->replies[ask_number] = reply;
    queue_.emplace_back(LateReply{ask_number, std::move(reply)});
  }

  void send(const Ask& ask) {
    shared_->replies[ask.number] = std::nullopt;
    queue_.emplace_back(Outgoing{static_cast<const Message&>(ask), ask.number, ask.receipt});
  }

  // Adds a turn and the turns that it caused to the trace, and queues what they sent.
  void collect(Kit& source, Turn turn, Trace& trace) {
    require(trace.steps.size() < turns_max, "the module's entities send messages without end");
    trace.emits.insert(trace.emits.end(), turn.emits.begin(), turn.emits.end());
    const auto post = [&](const Message& message, std::optional<std::uint64_t> ask_number) {
      queue_.emplace_back(Outgoing{message, ask_number, Receipt::none, source.type().name, turn.entity_id});
    };
    for (const Message& tell : turn.tells) post(tell, std::nullopt);
    for (const Ask& ask : turn.asks) {
      source.asking_.erase(ask.number);
      pending_.emplace(ask.number, PendingAsk{&source, {ask, source.now_ms()}});
      send(ask);
    }
    for (const Message& forward : turn.forwards) post(forward, turn.ask_number);
    for (const LateReply& late : turn.late_replies) complete(late.ask_number, late.reply);
    if (turn.ask_number) collect_reply(*turn.ask_number, turn);
    std::vector<Turn> caused = std::exchange(turn.caused, {});
    trace.steps.push_back({source.type().name, std::move(turn)});
    for (Turn& next : caused) collect(source, std::move(next), trace);
  }

  void collect_reply(std::uint64_t ask_number, const Turn& turn) {
    if (turn.reply) return complete(ask_number, *turn.reply);
    if (turn.status == Status::retry) return;
    if (!turn.ok()) return complete(ask_number, {turn.status, SHOAL_CODEC_BYTES, turn.error});
    if (turn.stashed || turn.took_reply_token || !turn.forwards.empty()) return;
    complete(ask_number, {Status::no_reply, SHOAL_CODEC_BYTES, "the handler did not reply"});
  }

  void drain(Trace& trace) {
    while (!queue_.empty()) {
      const std::variant<Outgoing, LateReply> next = std::move(queue_.front());
      queue_.pop_front();
      if (const auto* outgoing = std::get_if<Outgoing>(&next)) {
        deliver(*outgoing, trace);
      } else {
        deliver(std::get<LateReply>(next), trace);
      }
    }
  }

  // Asks of the test itself, and asks that have timed out, have no entity waiting.
  void deliver(const LateReply& reply, Trace& trace) {
    const auto found = pending_.find(reply.ask_number);
    if (found == pending_.end()) return;
    if (PendingAsk& pending = found->second; pending.open.stays_open(reply.reply)) {
      pending.retry_at_ms = pending.asker->now_ms() + pending.pause_ms;
      pending.pause_ms = std::min<std::int64_t>(2 * pending.pause_ms, 60'000);
      return;
    }
    const auto node = pending_.extract(found);
    Kit& asker = *node.mapped().asker;
    collect(asker, asker.run_reply(node.mapped().open.ask, reply.reply), trace);
  }

  void deliver(const Outgoing& outgoing, Trace& trace) {
    const Message& message = outgoing.message;
    const auto found = kits_.find(message.type);
    if (found == kits_.end()) return add_external(outgoing, trace);
    Kit& target = *found->second;
    Delivery delivery;
    delivery.message_index = target.message_index(message.message);
    delivery.body = message.body;
    delivery.event_time = message.event_time;
    delivery.request_id = message.request_id;
    if (message.activation == Activation::only_if_active && !target.active(message.id)) {
      if (outgoing.ask_number) {
        complete(*outgoing.ask_number, {Status::not_active, SHOAL_CODEC_BYTES, "the entity is not active"});
      }
      return;
    }
    if (outgoing.receipt == Receipt::none) {
      delivery.ask_number = outgoing.ask_number;
    } else if (outgoing.receipt != Receipt::accepted) {
      delivery.receipt_number = outgoing.ask_number;
    } else if (outgoing.ask_number) {
      complete(*outgoing.ask_number, {});
    }
    const std::vector<std::string>& upstream = upstream_[message.type];
    const bool is_reliable = !outgoing.ask_number && message.activation == Activation::start;
    if (!is_reliable || std::find(upstream.begin(), upstream.end(), outgoing.sender_type) == upstream.end())
      return collect(target, target.deliver(message.id, delivery), trace);
    delivery.origin = origin_of(outgoing.sender_type, outgoing.sender_id);
    collect(target, target.deliver_from_upstream(message.id, std::move(delivery)), trace);
  }

  void add_external(const Outgoing& outgoing, Trace& trace) const {
    if (!outgoing.ask_number) return trace.external_tells.push_back(outgoing.message);
    const auto pending = pending_.find(*outgoing.ask_number);
    Ask ask = pending != pending_.end() ? pending->second.open.ask : Ask{};
    static_cast<Message&>(ask) = outgoing.message;
    ask.number = *outgoing.ask_number;
    trace.external_asks.push_back(std::move(ask));
  }

  // Fires the earliest timer, reminder, retry or timeout that is due by `until_ms`. Returns false if there is
  // none.
  bool fire_next(std::int64_t until_ms, Trace& trace) {
    Kit* owner = nullptr;
    Kit::Due first{until_ms + 1, Kit::DueKind::deadline, {}, {}};
    for (const auto& [type, one] : kits_) {
      std::optional<Kit::Due> due = one->next_due();
      if (!due || due->at_ms >= first.at_ms) continue;
      first = std::move(*due);
      owner = one.get();
    }
    for (const auto& [number, pending] : pending_) {
      const std::int64_t at_ms = std::min(pending.open.deadline_ms, pending.retry_at_ms);
      if (at_ms >= first.at_ms) continue;
      first = {at_ms, Kit::DueKind::deadline, {}, {}, number};
      owner = nullptr;
    }
    if (first.at_ms > until_ms) return false;
    set_time(first.at_ms);
    if (owner != nullptr) {
      collect(*owner, owner->fire(first), trace);
    } else if (PendingAsk& pending = pending_.at(first.ask_number); first.at_ms < pending.open.deadline_ms) {
      pending.retry_at_ms = INT64_MAX;
      send(pending.open.ask);
    } else {
      // As in a host, the receiver may still reply. That reply is dropped.
      queue_.emplace_back(LateReply{first.ask_number, pending.open.timeout_reply()});
    }
    return true;
  }

  void set_time(std::int64_t time_ms) {
    for (const auto& [type, one] : kits_) one->now_ns_ = std::max(one->now_ns_, time_ms * 1'000'000);
  }

  std::shared_ptr<SharedHost> shared_;
  std::map<std::string, std::unique_ptr<Kit>> kits_;
  std::map<std::string, std::vector<std::string>> upstream_;
  std::vector<Kit*> stages_;                     // the timed types, each after its upstream types
  std::map<std::uint64_t, PendingAsk> pending_;  // by ask number
  std::deque<std::variant<Outgoing, LateReply>> queue_;
};

}  // namespace shoal::testkit
