#pragma once
// RemoteReceiver decodes the sections (transport messages) from other hosts, and delivers each section's
// content as one batch to each local lane. It validates everything that a lane relies on. It never blocks,
// and needs no back-pressure because each sender has a flow-control window.
//
// The LaneGroup owns the receiver. One thread calls `receive`, and any thread may call `make_known`.

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include "host/engine/group/lane_choice.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/remote/section_pieces.hpp"
#include "host/engine/remote/wire.hpp"

namespace shoal::engine {

class RemoteReceiver {
 public:
  // The lanes and `choice` must outlive the receiver.
  RemoteReceiver(std::vector<Lane*> lanes, LaneChoice& choice)
      : lanes_(std::move(lanes)), choice_(choice), message_batches_(lanes_.size()) {}

  // Requires: the lanes already know the type.
  void make_known(const Catalogue::Entry& type);
  // Delivers one section from the host with the uid `from`. Returns the first problem as invalid_argument.
  // The valid entries are delivered regardless.
  Result<void> receive(std::uint64_t from, std::string_view bytes);

 private:
  Result<void> take(const Catalogue& catalogue, const LaneAddress& from, SectionEntry& entry);
  const Envelope& pack(std::uint32_t lane, const LaneAddress& from, const SectionEntry& entry);
  Result<std::uint32_t> lane_for(const Catalogue& catalogue, SectionEntry& entry);
  bool has_had(TypeNumber type, ShardId shard);
  Result<std::uint32_t> own_lane(std::uint16_t lane) const;

  std::vector<Lane*> lanes_;
  LaneChoice& choice_;
  std::vector<std::unique_ptr<MessageBatch>>
      message_batches_;  // the current section's batches, indexed by lane; may be null
  SectionJoiner joiner_;
  std::size_t section_bytes_ = 0;
  std::vector<WatermarkReport> reports_;  // these two are of the current section
  std::vector<Frontier> frontiers_;

  std::mutex mutex_;  // guards the following members
  std::shared_ptr<const Catalogue> catalogue_ = std::make_shared<Catalogue>();
  // The highest shard count that each type has had, which senders may still be using.
  std::map<TypeNumber, std::uint32_t> shard_counts_max_;
};

}  // namespace shoal::engine
