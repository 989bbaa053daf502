#include "tests/unit/host/engine/lane_fakes.hpp"

#include <algorithm>
#include <cstdint>

#include "host/engine/messages/message.hpp"

namespace shoal::engine {

namespace {

struct FakeEntity {
  std::uint32_t messages;
  std::uint32_t unstashes;
};

shoal_status note_turn(void* turns, const shoal_turn* turn, std::string_view what) {
  static_cast<Lines*>(turns)->push_back(std::string(to_view(turn->entity_id)) + " " + std::string(what));
  return SHOAL_STATUS_OK;
}

shoal_reply_token last_token;

shoal_status fake_send(const shoal_turn* turn, shoal_message message, std::string_view command) {
  const shoal_bytes rest = to_bytes(command.substr(command.find(' ') + 1));
  message.body = rest;
  if (command.starts_with("forward ")) return turn->effects->forward(turn, &message);
  if (command.starts_with("type ")) {
    message.type = rest;
    return turn->effects->tell(turn, &message);
  }
  if (command.starts_with("request ")) {
    message.request_id = rest;
    return turn->effects->tell(turn, &message);
  }
  if (command.starts_with("flood ")) {
    static const std::string large(400 * 1024, 'x');
    message.id = rest;
    message.body = to_bytes(large);
    return turn->effects->tell(turn, &message);
  }
  if (!command.starts_with("ask ")) return SHOAL_STATUS_OK;
  message.timeout_ms = 1'000;
  const shoal_continuation continuation{7, 0, rest};
  return turn->effects->ask(turn, &message, &continuation);
}

shoal_status fake_on_reply(void* turns, void*, const shoal_turn* turn, const shoal_reply* reply,
                           const shoal_continuation* continuation) {
  note_turn(turns, turn, "on_reply " + std::to_string(reply->status));
  if (to_view(continuation->payload) == "refuse") return SHOAL_STATUS_FAILED;
  const shoal_emit emit{sizeof emit, 0,  to_bytes("out"),   null_bytes, turn->entity_id,
                        nullptr,     -1, SHOAL_CODEC_BYTES, 0};
  return turn->effects->emit(turn, &emit);
}

shoal_status fake_receive(void* turns, void* slot, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
  const shoal_effects& effects = *turn->effects;
  FakeEntity& entity = *static_cast<FakeEntity*>(slot);
  const std::string_view verb = to_view(body);
  if (verb == "stash" && entity.unstashes == 0) return effects.stash(turn);
  ++entity.messages;
  note_turn(turns, turn, verb.substr(0, 20));
  const shoal_emit emit{sizeof emit, 0,  to_bytes("out"),   null_bytes, turn->entity_id,
                        nullptr,     -1, SHOAL_CODEC_BYTES, 0};
  const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, turn->entity_id};
  const shoal_timer timer{sizeof timer, 0, body, 10, 0, {}};
  const shoal_reminder reminder{sizeof reminder, 0, body, turn->now_ns / ns_per_ms + 10, 0, {}};
  const shoal_message tell{sizeof tell,       0, to_bytes("fake"), to_bytes("b1"), to_bytes("do"),
                           SHOAL_CODEC_BYTES, 0, to_bytes("told"), null_bytes};
  if (verb == "emit") return effects.emit(turn, &emit);
  if (verb == "reply") return effects.reply(turn, &reply);
  if (verb == "refuse") return effects.dead_letter(turn, body);
  if (verb == "timer") return effects.set_timer(turn, &timer);
  if (verb == "remind") return effects.set_reminder(turn, &reminder);
  if (verb == "tell") return effects.tell(turn, &tell);
  if (verb == "fail") return SHOAL_STATUS_FAILED;
  if (verb == "token") return effects.reply_token(turn, &last_token);
  if (verb == "answer") return effects.reply_to(turn, &last_token, &reply);
  if (verb.find(' ') != std::string_view::npos) return fake_send(turn, tell, verb);
  if (verb != "unstash") return SHOAL_STATUS_OK;
  ++entity.unstashes;
  return effects.unstash(turn);
}

shoal_entity_type fake_table() {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = "fake";
  table.slot_size = table.slot_alignment = sizeof(FakeEntity);
  table.state_version = table.message_count = 1;
  table.messages = &message;
  table.construct = [](void*, void* slot, const shoal_turn*) -> shoal_status {
    new (slot) FakeEntity{};
    return SHOAL_STATUS_OK;
  };
  table.destroy = [](void*, void*) {};
  table.receive = fake_receive;
  table.on_reply = fake_on_reply;
  table.on_timer = [](void* turns, void*, auto turn, auto, auto) {
    return note_turn(turns, turn, "on_timer");
  };
  table.on_reminder = [](void* turns, void*, auto turn, auto, auto) {
    return note_turn(turns, turn, "on_reminder");
  };
  table.on_stop = [](void* turns, void*, auto turn, auto) { return note_turn(turns, turn, "on_stop"); };
  table.describe = table.save = [](void*, const void* slot, const shoal_writer* to) {
    const std::string text = std::to_string(static_cast<const FakeEntity*>(slot)->messages);
    return to->write(to->state, to_bytes(text));
  };
  table.load = [](void*, void* slot, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    const shoal_status status = from->read(from->state, 16, &state);
    static_cast<FakeEntity*>(slot)->messages =
        static_cast<std::uint32_t>(std::stoul(std::string(to_view(state))));
    return status;
  };
  return table;
}

std::uint32_t by_last_digit(shoal_bytes id, std::uint32_t shards) { return id.data[id.size - 1] % shards; }

class FakeConsumer final : public kafka::PartitionReader {
 public:
  explicit FakeConsumer(FakeTopic& topic) : topic_(topic) {}

  Result<std::vector<kafka::PartitionSlot>> assign(std::span<const kafka::PartitionStart> starts) override {
    if (starts.empty()) return std::vector<kafka::PartitionSlot>();
    next_ = static_cast<std::size_t>(starts.front().offset.value);
    topic_.is_assigned = true;
    return std::vector<kafka::PartitionSlot>(1);
  }
  Result<void> unassign(std::span<const kafka::PartitionSlot>) override {
    topic_.is_assigned = false;
    events_.clear();
    return success();
  }
  std::size_t take(kafka::PartitionSlot, std::span<shoal_record> records) override {
    std::size_t count = 0;
    for (; count < records.size() && next_ < topic_.values.size(); ++next_) {
      shoal_record& record = records[count++] = {};
      record.offset = static_cast<std::int64_t>(next_);
      if (next_ < topic_.timestamps_ms.size()) record.timestamp_ms = topic_.timestamps_ms[next_];
      record.topic = to_bytes("in");
      record.key = next_ < topic_.keys.size() ? to_bytes(topic_.keys[next_]) : to_bytes("a0");
      record.value = to_bytes(topic_.values[next_]);
      record.header = [](auto, auto, auto) -> shoal_status { return SHOAL_STATUS_NOT_FOUND; };
    }
    return count;
  }
  kafka::Preview peek(kafka::PartitionSlot) override {
    topic_.is_wanted |= topic_.is_suspended;
    if (topic_.is_suspended) return {};
    const auto fetched =
        std::span(topic_.timestamps_ms).first(std::min(topic_.fetched, topic_.values.size()));
    return {fetched.subspan(next_), next_ == topic_.values.size()};
  }
  bool is_suspended(kafka::PartitionSlot) const override { return topic_.is_suspended; }
  void release() override {}
  kafka::CommitStart commit(std::span<const kafka::CommitPosition> positions) override {
    using Kind = kafka::ConsumerEvent::Kind;
    if (!topic_.commits_fail) topic_.committed = positions.front().next.value;
    events_.push_back(
        {topic_.commits_fail ? Kind::commit_failed : Kind::committed, {}, positions.front().next, ""});
    return kafka::CommitStart::started;
  }
  Result<void> commit_now(std::span<const kafka::CommitPosition> positions,
                          std::chrono::milliseconds) override {
    commit(positions);
    return success();
  }
  void poll(std::vector<kafka::ConsumerEvent>& events) override { events = std::exchange(events_, {}); }
  std::optional<std::int64_t> high_watermark(kafka::PartitionSlot) const override { return std::nullopt; }

 private:
  FakeTopic& topic_;
  std::size_t next_ = 0;
  std::vector<kafka::ConsumerEvent> events_;
};

}  // namespace

kafka::SendResult FakeProducer::send(LaneIndex, std::uint64_t tag, kafka::SinkTopic, shoal_bytes,
                                     shoal_bytes value, std::span<const shoal_header>,
                                     std::int64_t timestamp_ms) {
  if (status != kafka::SendStatus::sent) return {status, "told to"};
  values.emplace_back(to_view(value));
  timestamps_ms.push_back(timestamp_ms);
  reports.push_back({tag, true, false, 0, ""});
  return {};
}

std::unique_ptr<kafka::PartitionReader> FakeTopic::make_consumer() {
  return std::make_unique<FakeConsumer>(*this);
}

LanePartTest::LanePartTest() : table_(fake_table()) {
  ctx_.use_log(std::make_unique<MemoryLog>(journal_, [] {}));
  outflow_.messages().connect({&ctx_.inbox});
}

LanePartTest::~LanePartTest() {
  ctx_.shards.for_each([](Shard& one) { one.throw_away([](const Input&) {}); });
}

LaneOptions LanePartTest::options() {
  LaneOptions made;
  made.sinks = {"out"};
  made.outputs = {{"out", {}}, {"letters", {}}};
  made.producer = &producer_;
  made.transactions = &transaction_port_;
  made.dead_letters = &dead_letter_log_;
  made.turn_limit.bytes_max = 1024 * 1024;
  made.make_reader = [this](const SourcePlan& plan) {
    return (plan.source == SourceIndex{0} ? topic_ : other_topics_[plan.source]).make_consumer();
  };
  made.on_issue = [this](PartitionEvent issue) { issues_.push_back(std::move(issue)); };
  made.clock.context = this;
  made.clock.wall = made.clock.steady = [](void* self) {
    LanePartTest& test = *static_cast<LanePartTest*>(self);
    for (; test.ns_per_turn_ > 0 && test.timed_turns_ < test.turns_.size(); ++test.timed_turns_) {
      if (test.turns_[test.timed_turns_].starts_with("a0 ")) test.now_ns_ += test.ns_per_turn_;
    }
    return test.now_ns_ += test.ns_per_clock_read_;
  };
  return made;
}

LaneType& LanePartTest::add_type(const TypePolicy& policy, std::shared_ptr<BlockingPool> pool) {
  TypePlan plan{std::make_shared<Placement>(2, by_last_digit),
                std::make_shared<modules::EntityType>(nullptr, table_, &turns_),
                policy,
                std::make_shared<TypeCounters>(),
                nullptr,
                std::move(pool)};
  LaneType& type = ctx_.shards.add_type(std::move(plan));
  ctx_.catalogue.add(type.catalogue_entry());
  return type;
}

void LanePartTest::add_shards(const TypePolicy& policy) {
  const LaneType& type = add_type(policy);
  for (const ShardId number : {ShardId{0}, ShardId{1}}) {
    if (policy.durability == Durability::none) {
      ctx_.shards.add(type_, number, nullptr, now_ns_);
    } else {
      durable_.add(type, number, std::nullopt);
    }
  }
}

void LanePartTest::open_durable(TypePolicy policy) {
  policy.durability = Durability::state;
  add_shards(policy);
  poll_log();
}

SourcePlan LanePartTest::source_plan() const {
  SourcePlan plan;
  plan.type = type_;
  plan.message = modules::message_number("do");
  plan.partitions.push_back({"in", Partition{0}, Offset{0}, std::nullopt, counters_});
  return plan;
}

void LanePartTest::feed(const Lines& values) {
  topic_.values.assign(values.begin(), values.end());
  EXPECT_TRUE(sources_.open(source_plan()));
}

void LanePartTest::tell(const std::string& id, const std::string& body, OnReply on_reply,
                        const std::string& key) {
  Message message;
  message.type = type_;
  message.shard = ShardId{by_last_digit(to_bytes(id), 2)};
  message.id = id;
  message.message = modules::message_number("do");
  message.body = body;
  message.request_id = key;
  message.deadline = ctx_.options.clock.now() + std::chrono::seconds(1);
  message.on_reply = std::move(on_reply);
  auto message_batch = std::make_unique<MessageBatch>();
  add(*message_batch, message);
  EXPECT_TRUE(ctx_.inbox.put(message_batch));
}

void LanePartTest::ask(const std::string& id, const std::string& body, const std::string& key) {
  tell(
      id, body,
      [this](Result<Reply> reply) { answers_.push_back(reply ? reply.value().body : reply.error().message); },
      key);
}

void LanePartTest::poll_log() {
  while (durable_.poll()) continue;
}

void LanePartTest::acknowledge() {
  ctx_.inbox.put(std::exchange(producer_.reports, {}));
  outflow_.outputs().take_reports();
}

}  // namespace shoal::engine
