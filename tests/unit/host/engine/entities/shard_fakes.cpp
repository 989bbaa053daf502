#include "tests/unit/host/engine/entities/shard_fakes.hpp"

#include <new>
#include <variant>

namespace shoal::engine::shard_fakes {
namespace {

constexpr shoal_message_type only_message{sizeof(shoal_message_type), 0, "note", SHOAL_CODEC_BYTES, 0};
constexpr shoal_event_type only_event{sizeof(shoal_event_type), 1, "add", SHOAL_CODEC_BYTES, 0};

shoal_status note(void* calls, const std::string& function, const shoal_turn* turn) {
  static_cast<Texts*>(calls)->push_back(function + " " + std::string(to_view(turn->entity_id)));
  return SHOAL_STATUS_OK;
}

shoal_entity_type make_table() {
  shoal_entity_type table{};
  table.size = sizeof table;
  table.name = "text";
  table.slot_size = sizeof(std::string);
  table.slot_alignment = alignof(std::string);
  table.state_version = table.message_count = table.event_count = 1;
  table.messages = &only_message;
  table.events = &only_event;
  table.construct = [](void*, void* slot, const shoal_turn*) -> shoal_status {
    new (slot) std::string;
    return SHOAL_STATUS_OK;
  };
  table.destroy = [](void*, void* slot) { std::destroy_at(static_cast<std::string*>(slot)); };
  table.receive = [](void* calls, void*, auto turn, auto, auto) { return note(calls, "receive", turn); };
  table.on_reply = [](void* calls, void*, auto turn, auto, auto) { return note(calls, "reply", turn); };
  table.on_timer = [](void* calls, void*, auto turn, auto, auto) { return note(calls, "timer", turn); };
  table.on_reminder = [](void* calls, void*, auto turn, auto, auto) { return note(calls, "reminder", turn); };
  table.on_stop = [](void* calls, void*, auto turn, auto) { return note(calls, "stop", turn); };
  table.apply = [](void*, void* slot, std::uint32_t, std::uint32_t, shoal_bytes event) -> shoal_status {
    static_cast<std::string*>(slot)->append(to_view(event));
    return SHOAL_STATUS_OK;
  };
  table.save = [](void*, const void* slot, const shoal_writer* to) {
    return to->write(to->state, to_bytes(*static_cast<const std::string*>(slot)));
  };
  table.load = [](void*, void* slot, std::uint32_t, const shoal_reader* from) {
    shoal_bytes state{};
    const shoal_status status = from->read(from->state, 1024, &state);
    *static_cast<std::string*>(slot) = to_view(state);
    return status;
  };
  return table;
}

std::uint32_t home_of(shoal_bytes id, std::uint32_t) { return to_view(id).starts_with('-') ? 1 : 0; }

ShardOptions options_of(FakeContext& fake, ShardKind kind, const TypePolicy& policy) {
  static const shoal_entity_type table = make_table();
  const auto type = std::make_shared<const modules::EntityType>(nullptr, table, &fake.calls);
  fake.memory.generations.follow({type});
  ShardOptions options{ShardId{0},   TypeNumber{0},     type, std::make_shared<Placement>(2, home_of), policy,
                       &fake.memory, &fake.shared_state};
  if (kind == ShardKind::blocking) {
    const auto pool = std::make_shared<BlockingPool>(BlockingPool::Options{"text", 1, 1});
    pool->join();  // turns stay in its queue
    options.blocking = &fake.port.emplace(
        BlockingPort::Options{pool, LaneIndex{0}, nullptr, fake.turn.options(), &fake.turn.outgoing()});
    fake.port->set_catalogue(fake.catalogue);
  } else if (kind != ShardKind::plain) {
    ShardJournal::Options durable;
    durable.type = type;
    durable.takes_events = true;
    durable.remembers = policy.remembers();
    durable.log = &fake.log;
    durable.held = &fake.held;
    durable.turn = &fake.durable_turn;
    durable.outputs = &fake.sinks;
    options.journal = std::make_unique<ShardJournal>(std::move(durable));
    journal::Claimed claimed;
    claimed.next = journal::Sequence{fake.log.last + 1};
    options.journal->claim();
    options.journal->claimed(claimed, 0);
    if (kind == ShardKind::durable) options.journal->recovered();
    fake.shared_state.store = &fake.store;
  }
  return options;
}

}  // namespace

journal::Sequence NotingLog::append(journal::LogShard, const journal::RecordBody& body) {
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&body))
    snapshots.push_back(std::string(snapshot->state.entity) + "=" + std::string(snapshot->state.bytes));
  return journal::Sequence{++last};
}

FakeContext::FakeContext(ShardKind kind, const TypePolicy& policy)
    : catalogue(std::make_shared<Catalogue>()),
      memory(policy),
      turn({&sinks, &shared_state.outputs.records, &shared_state.outputs.outgoing, catalogue.get(), 1'000, 1,
            1}),
      context(options_of(*this, kind, policy), nullptr) {}

FakeContext::~FakeContext() = default;

TimerQueue::Due FakeContext::next_timer() {
  const TimerQueue::Due due = shared_state.timers.pop_due(INT64_MAX).value();
  turn.begin_batch(due.due_ns, due.due_ns);
  return due;
}

FakeLife::FakeLife(ShardKind kind, const TypePolicy& policy) : FakeContext(kind, policy) {
  if (context.journal) states.store_opened(journal::StoreMark{});
}

FakeLife::~FakeLife() {
  for (Entity* entity : entities.all()) {
    if (entities.is_made(*entity)) life.destroy_object(*entity);
  }
}

Entity& FakeLife::make(std::string_view id, std::string_view state) {
  Entity& entity = entities.insert(id, hash_of(id));
  context.begin(turn, SHOAL_PHASE_RECEIVE, entity);
  context.prepare(turn, entity, nullptr);
  life.construct(turn, entity);
  object(id) = state;
  if (context.journal) ShardEntities::durable(entity).revision = 1;
  return entity;
}

std::shared_ptr<const modules::EntityType> newer_type(FakeContext& fake) {
  static const shoal_entity_type table = [] {
    shoal_entity_type newer = make_table();
    newer.state_version = 2;
    newer.state_version_min = 1;
    newer.save_as = [](void*, const void* slot, std::uint32_t, const shoal_writer* to) {
      return to->write(to->state, to_bytes(*static_cast<const std::string*>(slot)));
    };
    return newer;
  }();
  return std::make_shared<const modules::EntityType>(nullptr, table, &fake.calls);
}

OwnedInput tell_of(std::string_view body) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::tell;
  parts.id = "a";
  parts.message = modules::message_number(only_message.name);
  parts.body = to_bytes(body);
  EnvelopeBuffer buffer;
  return OwnedInput(Input::of(buffer.add(parts)));
}

TurnResult queue_tell(const WaitingTurns& waiting, const Turn& beside, Entity& entity,
                      std::string_view body) {
  const OwnedInput tell = tell_of(body);
  Turn turn(beside.options());
  turn.begin({}, *tell);
  return waiting.add(turn, entity);
}

journal::StatesRead answer_of(const std::string& id, const std::string& state) {
  return {{}, {{id, std::make_shared<const journal::ReadState>(journal::ReadState{id, 1, 1, state})}}};
}

}  // namespace shoal::engine::shard_fakes
