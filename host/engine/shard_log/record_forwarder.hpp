#pragma once
// RecordForwarder logs a consumed Kafka record as a reliable tell to its entity's shard. The tell and the
// record's position share a log record, so a crash keeps both or neither. See ../forwarding.md.
//
// An instance is owned by the shard's journal. [lane]

#include <cstddef>
#include <string_view>

#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/recorder.hpp"

namespace shoal::engine {

class RecordForwarder {
 public:
  // These objects must outlive the RecordForwarder.
  struct Needs {
    NextRecord& next;
    Positions& positions;
    ShardTells& tells;
    Recorder& recorder;
    const DurableTurn* turn;  // its source is the record's partition
  };

  explicit RecordForwarder(const Needs& needs) : needs_(needs) {}

  // The limit for a tell's id and body. It leaves most of the log's headroom for the record's dead letter.
  std::size_t bytes_max() const { return needs_.next.log().turn_bytes_max() + needs_.next.bytes_max() / 128; }
  // Stages the record's position and its tell, and returns the mark with which the caller sends the tell
  // after the commit. See Positions::stage for how long `record` must live. `type` is the
  // `forward_type_of` its partition.
  TellMark stage(const Turn& turn, const shoal_record& record, std::string_view type, ShardId receiver,
                 const StoredTell& tell) const;

 private:
  Needs needs_;
};

}  // namespace shoal::engine
