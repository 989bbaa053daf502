#include "tests/sim/lanes/kept/kept_world.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <numeric>

#include "shoal/base/numbers.hpp"

namespace shoal::sim::kept {
namespace {

using engine::ns_per_ms;

std::uint32_t shard_of(shoal_bytes id, std::uint32_t shards) {
  return static_cast<std::uint32_t>(id.data[id.size - 1] - '0') % shards;
}

std::uint64_t note_of(std::string_view body) {
  return parse_number<std::uint64_t>(body.substr(0, body.find(' '))).value_or(0);
}

shoal_message message_to(std::string_view type, std::string_view id, std::string_view body) {
  return {sizeof(shoal_message), 0, to_bytes(type), to_bytes(id), to_bytes("do"),
          SHOAL_CODEC_BYTES,     0, to_bytes(body), null_bytes};
}

}  // namespace

shoal_entity_type KeptWorld::make_table(const char* name, decltype(shoal_entity_type::receive) receive) {
  static constexpr shoal_message_type message{sizeof message, 0, "do", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table = notes_table(name, message);
  table.receive = receive;
  return table;
}

// An ask has the first note to send, and a tell confirms one.
shoal_status KeptWorld::run_report(void* state, void*, const shoal_turn* turn, std::uint32_t,
                                   shoal_bytes body) {
  KeptWorld& world = *static_cast<KeptWorld*>(state);
  world.active_ns_ = world.now_ns_;
  const std::uint64_t first = note_of(to_view(body));
  if (turn->expects_reply == 0) {
    if (!world.is_dead_) world.confirmed.insert(first);
    return SHOAL_STATUS_OK;
  }
  const Order& order = world.order_;
  for (std::uint64_t note = first; note < first + order.count; ++note) {
    const std::string text = fmt::format("{} {}", note, std::string(order.padding, '.'));
    shoal_message message = message_to("mailer", order.mailer, text);
    if (order.only_if_active) message.flags = SHOAL_MESSAGE_ONLY_IF_ACTIVE;
    if (const shoal_status status = turn->effects->tell(turn, &message); status != SHOAL_STATUS_OK)
      return status;
  }
  const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes("sent")};
  return turn->effects->reply(turn, &reply);
}

shoal_status KeptWorld::run_mailer(void* state, void*, const shoal_turn* turn, std::uint32_t,
                                   shoal_bytes body) {
  KeptWorld& world = *static_cast<KeptWorld*>(state);
  const std::uint64_t note = note_of(to_view(body));
  if (const shoal_status status = world.outcome ? world.outcome(note) : shoal_status{SHOAL_STATUS_OK};
      status != SHOAL_STATUS_OK) {
    turn->effects->set_error(turn, to_bytes(fmt::format("no mail for {} {}", note, std::string(200, '.'))));
    return status;
  }
  world.active_ns_ = world.now_ns_;
  if (!world.is_dead_) world.runs[std::string(to_view(turn->entity_id))].push_back(note);
  const std::string text = std::to_string(note);
  if (world.confirms) {
    const shoal_message message = message_to("report", "r0", text);
    SHOAL_ASSERT(turn->effects->tell(turn, &message) == SHOAL_STATUS_OK);
  }
  shoal_emit emit{};
  emit.size = sizeof emit;
  emit.sink = to_bytes("out");
  emit.value = to_bytes(text);
  emit.timestamp_ms = -1;
  return turn->effects->emit(turn, &emit);
}

KeptWorld::KeptWorld(std::uint64_t seed) : HostSuccession(seed), seed_(seed) {
  topics_.on_sunk = [this](const SunkRecord& record) {
    active_ns_ = now_ns_;
    if (!is_dead_) emitted.insert(note_of(record.value));
  };
  start_host();
}

KeptWorld::~KeptWorld() { end_host(); }

void KeptWorld::start_host() {
  for (auto& [shard, log] : journal_.logs) journal_.forget_before_last_end(shard);
  engine::Lane::Options options;
  options.outputs = {{"out", {}}};
  options.sinks = {"out"};
  options.checkpoint_bytes = 4'096;
  make_lane(std::move(options));
  open(report_, {2, seed_ % 2 == 1 ? engine::Durability::events : engine::Durability::state});
  if (mailers.shards > 0) open(mailer_, mailers);
}

void KeptWorld::open(const shoal_entity_type& table, const Mailers& layout) {
  engine::TypePlan type;
  type.placement = std::make_shared<engine::Placement>(layout.shards, shard_of);
  type.type = std::make_shared<modules::EntityType>(nullptr, table, this);
  type.policy.durability = layout.durability;
  type.policy.failure.backoff_min_ms = 1;
  type.policy.failure.backoff_max_ms = 200;
  lane_->open_type(std::move(type));
}

std::vector<std::uint64_t> KeptWorld::send(const Order& order) {
  order_ = order;
  std::vector<std::uint64_t> notes(order.count);
  std::iota(notes.begin(), notes.end(), last_note_ + 1);
  last_note_ += order.count;
  engine::Message message;
  message.type = journal::type_number("report");
  message.shard = ShardId{shard_of(to_bytes(order.report), 2)};
  message.id = order.report;
  message.message = modules::message_number("do");
  message.body = std::to_string(notes.front());
  if (ask(std::move(message)) != "sent") notes.clear();
  return notes;
}

void KeptWorld::run_rounds(std::uint64_t rounds) {
  for (; rounds > 0; --rounds) {
    now_ns_ += static_cast<std::int64_t>(1 + chance_.below(400)) * 1'000;
    run_round();
  }
}

void KeptWorld::run_for_ms(std::int64_t ms) {
  for (const std::int64_t end_ns = now_ns_ + ms * ns_per_ms; now_ns_ < end_ns;) run_rounds(1);
}

bool KeptWorld::settle() {
  journal_.fails_next = false;
  const std::int64_t end_ns = now_ns_ + 300'000 * ns_per_ms;
  std::int64_t settled_ns = now_ns_;
  const auto is_quiet = [&] {
    return report_shard(0).is_open() && report_shard(1).is_open() && unacknowledged() == 0 &&
           sender_->is_idle() && now_ns_ - std::max(active_ns_, settled_ns) > 2'000 * ns_per_ms;
  };
  while (!is_quiet() && now_ns_ < end_ns) {
    if (unacknowledged() > 0) settled_ns = now_ns_;
    run_rounds(1);
    sender_->go_on();
  }
  return is_quiet();
}

void KeptWorld::inject_fault() {
  const std::uint64_t kind = chance_.below(4);
  if (kind == 0) return kill();
  if (kind == 1) return restart();
  if (kind == 2) {
    journal_.fails_next = true;
    return;
  }
  const engine::TypeNumber type = journal::type_number("mailer");
  const ShardId shard{static_cast<std::uint32_t>(chance_.below(mailers.shards))};
  bool is_closed = false;
  lane_->close_shard(type, shard, std::chrono::milliseconds(5),
                     [&is_closed](const engine::ClosedShard&) { is_closed = true; });
  while (!is_closed) run_rounds(1);
  lane_->open_shard(type, shard);
}

engine::Shard& KeptWorld::report_shard(std::uint32_t number) const {
  return *lane_->find_shard(journal::type_number("report"), ShardId{number});
}

std::size_t KeptWorld::unacknowledged() const {
  return report_shard(0).tells().windows().size() + report_shard(1).tells().windows().size();
}

std::multimap<std::uint64_t, engine::Letter> KeptWorld::letters() const {
  std::multimap<std::uint64_t, engine::Letter> all;
  for (const std::uint32_t number : {0U, 1U}) {
    for (const auto& [id, retained] : report_shard(number).journal()->emits().retained_letters())
      all.emplace(note_of(retained.record.value.value_or("")), engine::read_letter(retained.record).value());
  }
  return all;
}

}  // namespace shoal::sim::kept
