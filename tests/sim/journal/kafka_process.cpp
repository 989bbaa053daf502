#include "tests/sim/journal/kafka_process.hpp"

#include <algorithm>
#include <array>
#include <ostream>
#include <utility>

#include "journal/fields.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::sim {

using namespace journal;

namespace {

constexpr std::size_t kafka_record_bytes_max = 16 * 1024;

std::string in_one_state(const Texts& texts) {
  std::string bytes;
  for (const auto& [sequence, text] : texts) {
    std::array<char, 16> numbers;
    store(numbers.data(), sequence);
    store(&numbers[8], std::uint64_t{text.size()});
    bytes.append(numbers.data(), numbers.size()).append(text);
  }
  return bytes;
}

LogShard list_shard(std::uint32_t shard) { return {type_number(type_name), ShardId(shard)}; }

std::optional<Offset> anchor_of(std::uint32_t shard, const LightMark& mark) {
  const auto chain = KafkaChain::resume(JournalId{7}, list_shard(shard), mark.bookmark);
  return chain ? std::optional(chain->anchor()) : std::nullopt;
}

}  // namespace

KafkaProcess::KafkaProcess(KafkaSharedState& world, std::uint32_t number, std::uint64_t owner)
    : world_(world), number_(number), shards_(world.oracles.size()) {
  auto client = std::make_unique<MemoryClient>(world.kafka, world.chance, world.has_early_ends);
  client_ = client.get();
  KafkaLogOptions options;
  options.owner = OwnerId(owner);
  options.random = [this, next = std::uint64_t{0}]() mutable { return number_ * 1'000 + ++next; };
  options.journal_of = [](const std::string&) { return std::optional<JournalId>(JournalId{7}); };
  options.writer_of = [number](const std::string&) { return "host " + std::to_string(number); };
  options.record_bytes_max = kafka_record_bytes_max;
  options.chunk_bytes = 200;
  options.chunks_out_max = 2;
  options.fetches_max = 1;
  options.scanned_bytes_max = 300;
  options.append_bytes_max = 4 * kafka_record_bytes_max;
  options.are_ends_current = [this] { return knows_ends_; };
  options.ends = [this]() -> std::shared_ptr<const KafkaEnds> {
    if (!knows_ends_) return nullptr;
    auto ends = std::make_shared<KafkaEnds>();
    for (const auto& [shard, reader] : readers_) (*ends)[list_shard(shard)] = Offset(world_.kafka.end(shard));
    return ends;
  };
  options.wake = [] {};
  log_ = std::make_unique<KafkaLog>(spoiled(std::move(client), world.bug, options.owner), std::move(options));
}

void KafkaProcess::write_trace(const std::string& what) const {
  if (world_.trace != nullptr) *world_.trace << number_ << " " << what << "\n";
}

void KafkaProcess::step(KafkaStep step, std::uint32_t number) {
  Shard& shard = shards_[number];
  if (step <= KafkaStep::claim_late) {
    if (shard.phase == Phase::none) claim(number, step);
    return;
  }
  if (shard.phase != Phase::open || !log_->has_capacity()) return;
  switch (step) {
    case KafkaStep::append:
      return append_text(number);
    case KafkaStep::commit:
      return log_->submit();
    case KafkaStep::checkpoint:
      if (!shard.begun) begin_checkpoint(number);
      end_checkpoint(number);
      return log_->submit();
    case KafkaStep::begin_checkpoint:
      if (!shard.begun) begin_checkpoint(number);
      return;
    case KafkaStep::end_checkpoint:
      end_checkpoint(number);
      return;
    case KafkaStep::light_checkpoint:
      return append_light(number);
    case KafkaStep::read_again:
      if (shard.reads > 0) return;
      shard.start = draw_start(number);
      // A store is never ahead of its owner's commits.
      if (shard.start.read.next > shard.committed) shard.start = {};
      shard.read = shard.start.read;
      return read(number);
    default:
      shard.phase = Phase::closing;
      return log_->close(list_shard(number));
  }
}

LightMark KafkaProcess::draw_start(std::uint32_t number) {
  client_->take_lowest_fetched(number);
  if (world_.foreign == nullptr) return world_.marks[number].draw(world_.chance, {});
  LightMark start = world_.marks[number].draw(world_.chance, world_.foreign->marks);
  const std::optional<Offset> anchor = anchor_of(number, start);
  const bool is_foreign = std::ranges::count(world_.foreign->marks, start.bookmark, &LightMark::bookmark) > 0;
  if (world_.bug == KafkaBug::trusts_bookmarks && anchor && is_foreign &&
      anchor->value >= world_.kafka.low(number) && anchor->value < world_.kafka.end(number))
    client_->forge_next(number, world_.foreign->kafka.at(0, anchor->value));
  if (world_.bug == KafkaBug::recovers_from_light) start.read.texts.clear();
  return start;
}

void KafkaProcess::check_fetched(std::uint32_t number, const LightMark& start) {
  const std::optional<Offset> anchor = anchor_of(number, start);
  const std::optional<Offset> lowest = client_->take_lowest_fetched(number);
  if (!start.is_valid || !anchor || !lowest || anchor->value < world_.kafka.low(number)) return;
  if (lowest == anchor) ++world_.resumed;
  if (lowest < anchor && !world_.may_hide_anchors && !world_.is_copy)
    world_.oracles[number].breach("a message before a valid bookmark is fetched");
}

void KafkaProcess::read(std::uint32_t number) {
  Shard& shard = shards_[number];
  ++shard.reads;
  write_trace("begins to read shard " + std::to_string(number));
  shard.read.first = 0;
  shard.read.has_later_checkpoint = false;
  log_->read(list_shard(number),
             {Sequence(std::max<std::uint64_t>(shard.read.next, 1)), shard.start.bookmark});
}

void KafkaProcess::append_light(std::uint32_t number) {
  Shard& shard = shards_[number];
  if (shard.light) return;
  shard.light.emplace().bookmark = log_->bookmark(list_shard(number));
  shard.light->read.texts = shard.texts;
  shard.light->read.next = shard.next;
  put(shard, number, LightEnd{put(shard, number, LightBegin{})});
}

void KafkaProcess::read_ahead(std::uint32_t number) {
  LogFollower& follower = *log_->follower();
  if (!readers_.contains(number)) {
    const LogReader& reader = readers_.try_emplace(number, draw_start(number)).first->second;
    follower.follow(type_name, ShardId(number), reader.start().from());
  }
  if (world_.chance.once_in(16)) knows_ends_ = !knows_ends_;
  if (world_.chance.once_in(2)) follower.refresh(0);
  while (!world_.chance.once_in(6)) {
    const std::optional<Followed> followed = follower.take();
    if (!followed) return;
    const std::uint32_t of = followed->shard.shard.value;
    if (followed->problem.empty()) {
      readers_.at(of).take(*followed, world_.oracles[of], world_.marks[of]);
      check_fetched(of, readers_.at(of).start());
      continue;
    }
    write_trace("stops reading ahead: " + followed->problem);
    readers_.erase(of);
    // An early end may hide the end of a checkpoint.
    if (!followed->problem.ends_with("was deleted before it was read") && !world_.has_early_ends)
      world_.oracles[of].breach("a reader fails: " + followed->problem);
  }
}

void KafkaProcess::claim(std::uint32_t number, KafkaStep how) {
  Shard& shard = shards_[number];
  shard = {};
  shard.phase = Phase::claiming;
  const auto reader = readers_.extract(number);
  shard.start = reader ? reader.mapped().start() : draw_start(number);
  shard.read = reader ? reader.mapped().read() : shard.start.read;
  log_->follower()->hand_over(list_shard(number));
  std::vector<Decision>& decisions = world_.decisions;
  if (how == KafkaStep::claim_late && !decisions.empty()) {
    shard.decision = decisions[world_.chance.below(decisions.size())];
  } else if (how != KafkaStep::claim) {
    decisions.push_back({decisions.size() + 1, 1});
    shard.decision = decisions.back();
  }
  const bool is_asked = world_.bug != KafkaBug::takes_stale_decisions;
  log_->claim({type_name, ShardId(number), is_asked ? shard.decision : std::nullopt, 0, shard.start.bookmark,
               Epoch(world_.skips_scans && !reader ? UINT64_MAX : 0)});
}

Sequence KafkaProcess::put(Shard& shard, std::uint32_t number, const RecordBody& body) {
  const Sequence sequence = log_->append(list_shard(number), body);
  SHOAL_ASSERT(sequence.value == shard.next);
  ++shard.next;
  return sequence;
}

void KafkaProcess::append_text(std::uint32_t number) {
  Shard& shard = shards_[number];
  std::string text = std::to_string(number_) + "." + std::to_string(++texts_) + " ";
  text.append(texts_ % 4 * 20, 'x');
  world_.oracles[number].tried(shard.epoch, shard.next, text);
  shard.texts[shard.next] = text;
  const std::array events{Event{0, 1, text}};
  TurnRecord turn;
  turn.entity = "e";
  turn.revision = shard.next;
  turn.events = events;
  put(shard, number, turn);
}

void KafkaProcess::begin_checkpoint(std::uint32_t number) {
  Shard& shard = shards_[number];
  const std::string bytes = in_one_state(shard.texts);
  shard.begun = put(shard, number, CheckpointBegin{}).value;
  put(shard, number, Snapshot{{"e", *shard.begun, 1, bytes}, "1"});
}

void KafkaProcess::end_checkpoint(std::uint32_t number) {
  Shard& shard = shards_[number];
  if (!shard.begun) return;
  put(shard, number, CheckpointEnd{Sequence(*shard.begun)});
  shard.begun.reset();
}

void KafkaProcess::claimed(const Claimed& outcome) {
  const std::uint32_t number = outcome.shard.shard.value;
  Shard& shard = shards_[number];
  shard.phase = Phase::reading;
  shard.epoch = outcome.epoch.value;
  shard.next = outcome.next.value;
  shard.committed = shard.next - 1;
  ++world_.owners;
  world_.note(outcome.epoch.value);
  world_.note(outcome.next.value);
  write_trace("owns shard " + std::to_string(number) + " in epoch " + std::to_string(shard.epoch) + " from " +
              std::to_string(shard.next));
  if (!world_.is_copy) world_.oracles[number].claimed(shard.epoch, number_, shard.decision);
  if (shard.read.next > 0) ++world_.continued;
  read(number);
}

void KafkaProcess::claim_refused(const ClaimRefused& outcome) {
  world_.note(static_cast<std::uint64_t>(outcome.reason));
  write_trace("is refused: " + outcome.message);
  if (outcome.reason == ClaimRefusal::damaged && !world_.is_copy) {
    world_.oracles[outcome.shard.value].breach("a claim is refused: " + outcome.message);
  }
  if (outcome.reason == ClaimRefusal::stale_decision && !outcome.standing) {
    world_.oracles[outcome.shard.value].breach("a stale claim is not told which decision stands");
  }
  shards_[outcome.shard.value] = {};
}

void KafkaProcess::committed(const Committed& outcome) {
  world_.note(outcome.through.value);
  write_trace("counts in shard " + std::to_string(outcome.shard.shard.value) + " through " +
              std::to_string(outcome.through.value));
  world_.oracles[outcome.shard.shard.value].committed(outcome.epoch.value, outcome.through.value);
  const std::uint32_t number = outcome.shard.shard.value;
  shards_[number].committed = outcome.through.value;
  std::optional<LightMark>& light = shards_[number].light;
  if (!light || light->read.next > outcome.through.value) return;
  if (world_.bug == KafkaBug::deletes_below_light)
    world_.kafka.delete_before(number, anchor_of(number, *light)->value);
  world_.marks[number].all.push_back(*std::exchange(light, std::nullopt));
}

void KafkaProcess::failed(const Failed& outcome) {
  world_.note(static_cast<std::uint64_t>(outcome.reason));
  write_trace("has lost: " + outcome.message);
  // An end that is shown too early looks like a record that is missing, to who reads.
  if (outcome.reason == LogFailure::damaged && !world_.has_early_ends &&
      world_.oracles[outcome.shard.shard.value].newest_epoch() == outcome.epoch.value) {
    world_.oracles[outcome.shard.shard.value].breach("what counts cannot be read: " + outcome.message);
  }
  shards_[outcome.shard.shard.value] = {};
}

void KafkaProcess::read_chunk(const ReadChunk& chunk) {
  Shard& shard = shards_[chunk.shard.shard.value];
  std::string_view rest = chunk.bytes;
  while (const auto bytes = take_record(rest)) shard.read.record(chunk.shard, *bytes);
  log_->give_back(chunk);
}

void KafkaProcess::read_end(const ReadEnd& outcome) {
  Shard& shard = shards_[outcome.shard.shard.value];
  --shard.reads;
  write_trace("has read " + std::to_string(outcome.records) + " records of shard " +
              std::to_string(outcome.shard.shard.value) + " from " + std::to_string(shard.read.first));
  check_fetched(outcome.shard.shard.value, shard.start);
  if (shard.read.has_later_checkpoint)
    world_.oracles[outcome.shard.shard.value].breach("a read begins before the last checkpoint");
  if (!world_.is_copy) world_.oracles[outcome.shard.shard.value].read(shard.epoch, shard.read.texts);
  if (shard.phase != Phase::reading) return;
  shard.phase = Phase::open;
  shard.texts = shard.read.texts;
}

void KafkaProcess::shard_closed(LogShard shard) { shards_[shard.shard.value] = {}; }

}  // namespace shoal::sim
