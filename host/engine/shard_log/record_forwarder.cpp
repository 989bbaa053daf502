#include "host/engine/shard_log/record_forwarder.hpp"

namespace shoal::engine {

TellMark RecordForwarder::stage(const Turn& turn, const shoal_record& record, std::string_view type,
                                ShardId receiver, const StoredTell& tell) const {
  NextRecord& next = needs_.next;
  const std::size_t bytes = tell.id.size() + tell.body.value_or("").size();
  // A large tell has its log record to itself, because even unlogged positions might not fit beside it.
  const bool is_large = bytes > next.bytes_max() / 2;
  if (is_large || (next.bytes() + bytes > next.bytes_max() / 2 && next.has_content()))
    needs_.recorder.append_staged();
  next.set_time(turn.abi()->now_ns);
  const DurableTurn::SourceMark& source = needs_.turn->source();
  needs_.positions.stage(source, record);
  const TellMark mark = needs_.tells.collect_forward(
      turn, type, receiver, tell, forward_cause(source.source, Partition{record.partition}));
  if (is_large) needs_.recorder.append_staged();
  return mark;
}

}  // namespace shoal::engine
