#include "host/features/dead_letters/retained_letters.hpp"

#include <utility>

#include "host/engine/lane.hpp"
#include "host/features/dead_letters/retained_wire.hpp"

namespace shoal::control {
namespace {

constexpr std::size_t retained_reply_bytes = 1024 * 1024;  // the last letter may exceed it
constexpr int emit_index_bits = 20;                        // a log record cannot hold that many emits

std::string retained_in(const engine::PendingEmits& emits, const LetterRanges::Range& range) {
  std::string reply;
  for (const auto& [id, letter] : emits.retained_letters()) {
    const auto offset = static_cast<std::int64_t>(id.sequence.value << emit_index_bits | id.index);
    if (offset >= range.end || reply.size() >= retained_reply_bytes) break;
    if (offset >= range.begin) put_retained(reply, offset, letter.record);
  }
  return reply;
}

Result<std::string> fetch_retained(const LetterParts& parts, const management::ShardHome& shard,
                                   const std::string& target) {
  if (!shard.home) return error(ErrorCode::unavailable, "it has no home");
  return parts.await<std::string>([&](auto done) {
    if (shard.home->uid == 0) return serve_retained(parts, target, std::move(done));
    retained_letters_method.call(*parts.shards, *shard.home, target, {}, letter_shard_timeout,
                                 std::move(done));
  });
}

}  // namespace

void serve_retained(const LetterParts& parts, std::string_view target,
                    management::Callback<std::string> done) {
  const auto asked = LetterRanges::parse(target);
  if (!asked) return done(asked.error());
  const LetterRanges::Range range = asked.value().ranges.front();
  const ShardId id{static_cast<std::uint32_t>(range.partition)};
  const auto type = parts.types->find(asked.value().log_type());
  if (!type || id.value >= type->shard_count) return done(error(ErrorCode::unavailable, "it is not open"));
  parts.lanes->lane(*type, id).put([type, id, range, done = std::move(done)](engine::Lane& lane) {
    engine::Shard* shard = lane.find_shard(type->number, id);
    if (shard == nullptr || !shard->is_open()) return done(error(ErrorCode::unavailable, "it is not open"));
    done(shard->journal() == nullptr ? std::string() : retained_in(shard->journal()->emits(), range));
  });
}

Result<void> read_retained(const LetterParts& parts, LetterRanges& ranges, const LetterVisitor& visit) {
  const auto table = parts.shards->table(ranges.log_type());
  if (!table) return error(ErrorCode::unavailable, table.error().message);
  for (LetterRanges::Range& range : ranges.ranges) {
    const auto shard = static_cast<std::size_t>(range.partition);
    if (shard >= table.value().shards.size())
      return error(ErrorCode::invalid_argument, "type {} has no shard {}", ranges.log_type(), shard);
    while (range.begin < range.end) {
      const auto reply =
          fetch_retained(parts, table.value().shards[shard], LetterRanges{ranges.store, {range}}.text());
      if (!reply) {
        return error(ErrorCode::unavailable,
                     "the dead letters of shard {}/{} cannot be read ({}): 'shoal why' names the cause",
                     ranges.log_type(), shard, reply.error().message);
      }
      SHOAL_TRY(letters, decode_retained(reply.value()));
      for (auto& [offset, record] : letters) {
        if (!visit({ranges.store, range.partition, offset}, std::move(record))) return success();
        range.begin = offset + 1;
      }
      if (reply.value().size() < retained_reply_bytes) range.begin = range.end;
    }
  }
  return success();
}

}  // namespace shoal::control
