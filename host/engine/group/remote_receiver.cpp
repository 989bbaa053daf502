#include "host/engine/group/remote_receiver.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/core.h>

namespace shoal::engine {
namespace {

Error bad_entry(std::string_view what) {
  return error(ErrorCode::invalid_argument, "a received entry {}", what);
}

}  // namespace

void RemoteReceiver::make_known(const Catalogue::Entry& type) {
  const std::lock_guard lock(mutex_);
  auto more = std::make_shared<Catalogue>(*catalogue_);
  more->add(type);
  catalogue_ = std::move(more);
  std::uint32_t& count_max = shard_counts_max_[type.type->number];
  count_max = std::max(count_max, type.placement->shard_count());
}

bool RemoteReceiver::has_had(TypeNumber type, ShardId shard) {
  const std::lock_guard lock(mutex_);
  return shard.value < shard_counts_max_[type];
}

Result<void> RemoteReceiver::receive(std::uint64_t from, std::string_view bytes) {
  const LaneOptions& options = lanes_.front()->options();
  if (from == 0 || from == options.host_number)
    return error(ErrorCode::invalid_argument, "a received batch has a section without a valid sender");
  std::string joined;
  if (SectionJoiner::is_piece(bytes)) [[unlikely]] {
    SHOAL_TRY(section, joiner_.add(options.hosts->add(from), bytes));
    if (section.empty()) return success();
    bytes = joined = std::move(section);
  }
  SHOAL_TRY(reader, SectionReader::open(bytes, *options.hosts, options.clock.steady_ns()));
  const LaneAddress sender{reader.lane(), options.hosts->add(from)};
  std::unique_lock lock(mutex_);
  const std::shared_ptr<const Catalogue> catalogue = catalogue_;
  lock.unlock();

  section_bytes_ = bytes.size();
  Result<void> outcome = success();
  SectionEntry entry;
  for (;;) {
    const Result<bool> read = reader.next(entry);
    if (read && !read.value()) break;
    Result<void> taken = read ? take(*catalogue, sender, entry) : read.error();
    if (!taken && outcome) outcome = std::move(taken);
  }
  for (std::size_t lane = 0; lane < lanes_.size(); ++lane) {
    if (message_batches_[lane] != nullptr) lanes_[lane]->put_remote(std::move(message_batches_[lane]));
  }
  bool has_news =
      !reports_.empty() && lanes_.front()->watermarks().merge(reports_, options.clock.steady_ns());
  has_news |= !frontiers_.empty() && lanes_.front()->frontiers().post(frontiers_, options.clock.steady_ns());
  if (has_news) {
    for (Lane* lane : lanes_) lane->put(std::span<const kafka::DeliveryReport>{});
  }
  reports_.clear();
  frontiers_.clear();
  return outcome;
}

// A credit is a task, since a lane that waits for one takes no message batches.
Result<void> RemoteReceiver::take(const Catalogue& catalogue, const LaneAddress& from, SectionEntry& entry) {
  if (entry.report) {
    // The sender may have opened the type before this host. It repeats the report.
    const Catalogue::Entry* type = catalogue.find(entry.report->type);
    if (type != nullptr && entry.report->shard.value < type->placement->shard_count())
      reports_.push_back(*entry.report);
    return success();
  }
  if (entry.frontier) {
    if (catalogue.find(entry.frontier->type) != nullptr) frontiers_.push_back(std::move(*entry.frontier));
    return success();
  }
  if (entry.is_credit) {
    SHOAL_TRY(lane, own_lane(entry.lane));
    lanes_[lane]->put([host = from.host, credit = entry.credit](Lane& self) { self.credit(host, credit); });
    return success();
  }
  if (entry.parts.kind == EnvelopeKind::leave_flush) {
    for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane) pack(lane, from, entry);
    return success();
  }
  const bool is_message = entry.parts.kind < EnvelopeKind::reply;
  const ReplyAddress& asker = entry.parts.reply_to;
  if (asker.is_set() && asker.host == this_host) SHOAL_TRYV(own_lane(asker.lane));
  const Result<std::uint32_t> found = lane_for(catalogue, entry);
  if (!found && !is_message) return found.error();
  // A message gets its credit and its dead letter all the same.
  if (!found) entry.parts.kind = EnvelopeKind::incompatible;
  const std::uint32_t lane = found ? found.value() : 0;
  const Envelope& envelope = pack(lane, from, entry);
  if (!is_message) return success();
  message_batches_[lane]->credit.add(envelope);
  ++message_batches_[lane]->messages;
  if (!found) return found.error();
  return success();
}

const Envelope& RemoteReceiver::pack(std::uint32_t lane, const LaneAddress& from, const SectionEntry& entry) {
  std::unique_ptr<MessageBatch>& message_batch = message_batches_[lane];
  if (message_batch == nullptr) {
    message_batch = std::make_unique<MessageBatch>(2 * section_bytes_ / lanes_.size());
    message_batch->from = from;
  }
  Envelope& envelope = message_batch->envelopes.add(entry.parts);
  envelope.set_route(from, entry.decision);
  return envelope;
}

Result<std::uint32_t> RemoteReceiver::own_lane(std::uint16_t lane) const {
  if (lane >= lanes_.size()) return bad_entry(fmt::format("is for lane {}, which does not exist here", lane));
  return std::uint32_t{lane};
}

// A message that its type does not have here becomes `incompatible`, so that its asker is notified.
Result<std::uint32_t> RemoteReceiver::lane_for(const Catalogue& catalogue, SectionEntry& entry) {
  EnvelopeParts& parts = entry.parts;
  if (goes_to_asker(parts.kind)) {
    if (parts.reply_to.host != this_host) return bad_entry("is a reply for another host");
    return std::uint32_t{parts.reply_to.lane};
  }
  if (parts.kind == EnvelopeKind::leave_flush_ack) return own_lane(entry.lane);

  const Catalogue::Entry* type = catalogue.find(parts.type);
  if (type == nullptr || (!type->is_loaded && !goes_back(parts.kind)))
    return bad_entry(fmt::format("is for type number {}, which does not run here", parts.type.value));
  const bool has_shard = parts.shard.value < type->placement->shard_count();
  if (!has_shard && !has_had(parts.type, parts.shard))
    return bad_entry(
        fmt::format("is for shard {}, which type {} does not have", parts.shard.value, type->type->name));
  if (goes_back(parts.kind)) return own_lane(entry.lane);

  if (parts.kind == EnvelopeKind::acknowledgement && catalogue.find(entry.tell.peer_type) == nullptr)
    return bad_entry("acknowledges tells to a type that is not known here");
  const bool is_message = parts.kind < EnvelopeKind::reply;
  if (is_message && !type->takes(parts.message, parts.codec)) parts.kind = EnvelopeKind::incompatible;
  if (!has_shard) return std::uint32_t{0};  // any lane can readdress it
  Placement& placement = *type->placement;
  if (parts.kind == EnvelopeKind::acknowledgement) return placement.lane_of(parts.shard).value;
  // The sender's table may be newer than this host's.
  if (!placement.has_lane(parts.shard)) choice_.expect(placement, parts.shard, entry.decision);
  return placement.lane_by(parts.shard, entry.decision).value;
}

}  // namespace shoal::engine
