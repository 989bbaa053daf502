#include "host/lanes/durable/record_forwarder.hpp"

namespace shoal::lanes {

TellMark RecordForwarder::stage(const Turn& turn, const shoal_record& record, ShardId receiver,
                                const StoredTell& tell) const {
  NextRecord& next = needs_.next;
  if (next.bytes() + tell.id.size() + tell.body.value_or("").size() > next.bytes_max() / 2 &&
      next.has_content())
    needs_.recorder.append_staged();
  next.set_time(turn.abi()->now_ns);
  const DurableTurn::SourceMark& source = needs_.turn->source();
  needs_.positions.stage(source, record);
  return needs_.tells.collect_forward(turn, receiver, tell,
                                      forward_cause(source.source, Partition{record.partition}));
}

}  // namespace shoal::lanes
