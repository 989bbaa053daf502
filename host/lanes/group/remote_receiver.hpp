#pragma once
// RemoteReceiver: decodes the sections from other hosts, and delivers one batch to each local lane. It
// validates everything that a lane relies on. It never blocks, and needs no back-pressure because each sender
// has a window.
//
// Owned by the LaneGroup. One thread receives; any thread may make types known.

#include <cstdint>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include "host/lanes/group/lane_choice.hpp"
#include "host/lanes/lane.hpp"
#include "host/lanes/remote/wire.hpp"

namespace shoal::lanes {

class RemoteReceiver {
 public:
  // The lanes and `choice` outlive it.
  RemoteReceiver(std::vector<Lane*> lanes, LaneChoice& choice)
      : lanes_(std::move(lanes)), choice_(choice), message_batches_(lanes_.size()) {}

  // Requires: the lanes already know the type.
  void make_known(const Catalogue::Entry& type);
  // Returns the first problem as invalid_argument. The valid entries are delivered regardless.
  Result<void> receive(std::uint64_t from, std::string_view bytes);

 private:
  Result<void> take(const Catalogue& catalogue, const LaneAddress& from, SectionEntry& entry);
  const Envelope& pack(std::uint32_t lane, const LaneAddress& from, const SectionEntry& entry);
  Result<std::uint32_t> lane_for(const Catalogue& catalogue, SectionEntry& entry);
  Result<std::uint32_t> own_lane(std::uint16_t lane) const;

  std::vector<Lane*> lanes_;
  LaneChoice& choice_;
  std::vector<std::unique_ptr<MessageBatch>>
      message_batches_;  // by lane, for the current section; may be null
  std::size_t section_bytes_ = 0;

  std::mutex mutex_;  // guards the pointer
  std::shared_ptr<const Catalogue> catalogue_ = std::make_shared<Catalogue>();
};

}  // namespace shoal::lanes
