#include "host/engine/remote/wire.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "journal/fields.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::uint8_t section_version = 2;
constexpr std::size_t section_header_bytes = 3;
constexpr std::size_t entry_header_bytes = 5;  // size, kind
// type and message: checksums, which a varint would not shorten
constexpr std::size_t entry_names_bytes = 8;
constexpr std::size_t entry_numbers_bytes_max = 256;

// The kinds below it are those of EnvelopeKind.
constexpr std::uint8_t credit_kind = 12;
static_assert(static_cast<std::uint8_t>(EnvelopeKind::forwarded) + 1 == credit_kind);
constexpr std::uint8_t watermarks_kind = 13;
constexpr std::uint8_t frontier_kind = 14;
constexpr std::size_t frontier_sent_bytes_max = 20;  // for each Frontier::Sent

constexpr std::uint32_t only_if_active_bit = 1;
constexpr std::uint32_t from_host_bit = 2;
constexpr std::uint32_t address_bit = 4;
constexpr std::uint32_t tell_mark_bit = 8;
constexpr std::uint32_t null_body_bit = 16;
constexpr std::uint32_t receipt_unit = 32;  // two bits
constexpr std::uint32_t ask_id_bit = 128;
constexpr std::uint32_t external_bit = 256;
constexpr std::uint32_t deferred_bit = 512;
constexpr std::uint32_t inherits_key_bit = 1024;
constexpr std::uint32_t hops_unit = 2048;  // eight bits
constexpr std::uint32_t event_time_bit = hops_unit << 8;

// 0 means no deadline. A deadline in the past is encoded as no time left.
std::uint64_t time_field(std::int64_t deadline_ns, std::int64_t now_ns) {
  if (deadline_ns == 0) return 0;
  const std::int64_t left_ms = (std::max<std::int64_t>(deadline_ns - now_ns, 0) + ns_per_ms - 1) / ns_per_ms;
  return static_cast<std::uint64_t>(std::min<std::int64_t>(left_ms + 1, UINT32_MAX));
}

void put_tell_mark(journal::FieldWriter& fields, const TellMark& mark) {
  fields.put(mark.source);
  fields.put(mark.peer_type.value);
  fields.put(mark.peer_shard.value);
  fields.put((mark.again ? 1U : 0U) | (mark.is_volatile ? 2U : 0U) | (mark.is_forward ? 4U : 0U) |
             (mark.wait == ForwardWait::gated ? 8U : 0U) | (mark.wait == ForwardWait::stashed ? 16U : 0U) |
             unsigned{mark.unawaited_s} << 5U);
  fields.put(mark.number);
  fields.put(mark.first_pending);
  fields.put(mark.distance);
}

TellMark take_tell_mark(journal::FieldReader& fields) {
  TellMark mark;
  mark.source = fields.number_of<std::uint32_t>();
  mark.peer_type = TypeNumber{fields.number_of<std::uint32_t>()};
  mark.peer_shard = ShardId{fields.number_of<std::uint32_t>()};
  const std::uint64_t flags = fields.number();
  mark.again = (flags & 1U) != 0;
  mark.is_volatile = (flags & 2U) != 0;
  mark.is_forward = (flags & 4U) != 0;
  if ((flags & 8U) != 0) mark.wait = ForwardWait::gated;
  if ((flags & 16U) != 0) mark.wait = ForwardWait::stashed;
  mark.unawaited_s = static_cast<std::uint8_t>(flags >> 5U & 15U);
  mark.number = fields.number();
  mark.first_pending = fields.number();
  mark.distance = fields.number_of<std::uint8_t>();
  return mark;
}

void put_ask_id(journal::FieldWriter& fields, const AskId& id) {
  fields.put(id.session);
  fields.put(id.number);
  fields.put(id.slot);
  fields.put((id.is_repeat ? 1U : 0U) | (id.is_logged ? 2U : 0U) | (id.is_retrying ? 4U : 0U));
}

AskId take_ask_id(journal::FieldReader& fields) {
  AskId id{fields.number(), fields.number(), fields.number_of<std::uint32_t>()};
  const std::uint64_t flags = fields.number();
  id.is_repeat = (flags & 1U) != 0;
  id.is_logged = (flags & 2U) != 0;
  id.is_retrying = (flags & 4U) != 0;
  return id;
}

std::optional<WatermarkReport> read_report(std::string_view bytes) {
  journal::FieldReader fields(bytes);
  WatermarkReport report{
      TypeNumber{fields.number_of<std::uint32_t>()}, ShardId{fields.number_of<std::uint32_t>()},
      Watermarks{fields.number(), fields.signed_number(), fields.signed_number(), fields.signed_number()},
      fields.number() != 0, fields.number() != 0};
  // A host of the previous release omits this field until it has learned the cluster version.
  if (!fields.at_end()) report.awaited_ms = fields.signed_number();
  const Watermarks& marks = report.watermarks;
  const bool is_valid = fields.ok() && std::min(marks.partitions_ms, marks.output_ms) >= no_watermark &&
                        marks.output_ms <= marks.input_ms;
  return is_valid ? std::optional(report) : std::nullopt;
}

std::optional<Frontier> read_frontier(std::string_view bytes) {
  journal::FieldReader fields(bytes);
  Frontier frontier{TypeNumber{fields.number_of<std::uint32_t>()},
                    fields.number_of<std::uint32_t>(),
                    Partition{static_cast<std::int32_t>(fields.number_of<std::uint32_t>())},
                    fields.number() != 0,
                    fields.signed_number(),
                    fields.signed_number(),
                    Offset{fields.signed_number()},
                    fields.signed_number()};
  for (std::size_t left = fields.count(); left > 0 && fields.ok(); --left) {
    frontier.sent.push_back(
        {ShardId{fields.number_of<std::uint32_t>()}, fields.number_of<std::uint32_t>(), fields.number()});
  }
  const bool is_valid =
      fields.ok() && frontier.partition.value >= 0 &&
      std::min({frontier.until_ms, frontier.silent_until_ms, frontier.gated_ms}) >= admits_none &&
      std::ranges::is_sorted(frontier.sent);
  return is_valid ? std::optional(std::move(frontier)) : std::nullopt;
}

bool has_what_its_kind_needs(const EnvelopeParts& parts) {
  const bool has_address = parts.reply_to.is_set();
  const bool has_mark = parts.tell != nullptr;
  if (parts.receipt != Receipt::none && !has_address) return false;
  if (parts.ask_id != nullptr && (!has_address || parts.id.empty() || parts.receipt == Receipt::accepted))
    return false;
  switch (parts.kind) {
    case EnvelopeKind::tell:
      return !parts.id.empty() && !has_address;
    case EnvelopeKind::ask:
      return !parts.id.empty() && has_address && !has_mark;
    case EnvelopeKind::returned:
      return !parts.id.empty() && !has_mark;
    case EnvelopeKind::reply:
      return has_address && !has_mark && parts.status <= SHOAL_STATUS_RETRY;
    case EnvelopeKind::forwarded:
      return has_address && !has_mark && parts.body.size == sizeof(std::uint64_t);
    case EnvelopeKind::acknowledgement:
      return !has_address && has_mark;
    default:
      return !has_address && !has_mark;
  }
}

Error unreadable(std::string what) { return error(ErrorCode::invalid_argument, std::move(what)); }

}  // namespace

void SectionWriter::begin(std::int64_t now_ns) {
  now_ns_ = now_ns;
  size_ = first_byte + section_header_bytes;
  if (bytes_.size() < size_) bytes_.resize(size_);
  journal::store(bytes_.data() + first_byte, section_version);
  journal::store(bytes_.data() + first_byte + 1, lane_);
}

// Returns where the entry's fields go.
char* SectionWriter::begin_entry(std::size_t bytes_max) {
  const std::size_t needed = size_ + entry_numbers_bytes_max + bytes_max;
  if (bytes_.size() < needed) bytes_.resize(std::max(needed, 2 * bytes_.size()));
  return bytes_.data() + size_ + entry_header_bytes;
}

void SectionWriter::end_entry(const char* end) {
  char* entry = bytes_.data() + size_;
  const auto size = static_cast<std::size_t>(end - entry);
  journal::store(entry, static_cast<std::uint32_t>(size));
  size_ += size;
}

void SectionWriter::add(const Envelope& envelope) {
  SHOAL_ASSERT(envelope.kind() != EnvelopeKind::incompatible);
  char* const first = begin_entry(envelope.size());
  first[-1] = static_cast<char>(envelope.kind());
  journal::store(first, envelope.type().value);
  journal::store(first + sizeof(std::uint32_t), envelope.message().value);
  journal::FieldWriter fields(first + entry_names_bytes);
  const ReplyAddress& address = envelope.reply_to();
  const std::int64_t event_time_ms = envelope.event_time_ms();
  fields.put((envelope.only_if_active() ? only_if_active_bit : 0) |
             (envelope.from_host() ? from_host_bit : 0) | (address.is_set() ? address_bit : 0) |
             (envelope.has_tell_mark() ? tell_mark_bit : 0) | (is_null(envelope.body()) ? null_body_bit : 0) |
             static_cast<std::uint32_t>(envelope.receipt()) * receipt_unit |
             (envelope.has_ask_id() ? ask_id_bit : 0) | (envelope.is_external() ? external_bit : 0) |
             (envelope.is_deferred() ? deferred_bit : 0) | (envelope.inherits_key() ? inherits_key_bit : 0) |
             envelope.hops() * hops_unit | (event_time_ms >= 0 ? event_time_bit : 0));
  fields.put(envelope.shard().value);
  fields.put(envelope.decision());
  fields.put(envelope.codec());
  journal::put_text(fields, envelope.id());
  journal::put_text(fields, to_view(envelope.body()));
  journal::put_text(fields, envelope.traceparent());
  journal::put_text(fields, envelope.request_id());
  if (goes_back(envelope.kind())) fields.put(envelope.sender().lane);
  if (address.is_set()) {
    fields.put(hosts_.uid_of(address.host));
    fields.put(address.lane);
    fields.put(address.slot);
    fields.put(address.number);
    fields.put(time_field(envelope.deadline_ns(), now_ns_));
  }
  if (envelope.has_tell_mark()) {
    put_tell_mark(fields, envelope.tell_mark());
    journal::put_text(fields, envelope.sender_id());
  }
  if (envelope.has_ask_id()) put_ask_id(fields, envelope.ask_id());
  if (event_time_ms >= 0) journal::put_event_time(fields, event_time_ms, envelope.behind());
  end_entry(fields.end());
}

void SectionWriter::add(std::uint16_t to_lane, const Credit& credit) {
  char* const first = begin_entry(0);
  first[-1] = static_cast<char>(credit_kind);
  journal::FieldWriter fields(first);
  fields.put(to_lane);
  fields.put(credit.bytes);
  fields.put(credit.tells);
  end_entry(fields.end());
}

void SectionWriter::add(const WatermarkReport& report) {
  char* const first = begin_entry(0);
  first[-1] = static_cast<char>(watermarks_kind);
  journal::FieldWriter fields(first);
  const Watermarks& marks = report.watermarks;
  fields.put(report.type.value);
  fields.put(report.shard.value);
  fields.put(marks.epoch);
  for (const std::int64_t time_ms : {marks.partitions_ms, marks.input_ms, marks.output_ms})
    journal::put_signed(fields, time_ms);
  fields.put(report.is_memory_full ? 1U : 0U);
  fields.put(report.has_stash ? 1U : 0U);
  journal::put_signed(fields, report.awaited_ms);
  end_entry(fields.end());
}

void SectionWriter::add(const Frontier& frontier) {
  char* const first = begin_entry(frontier.sent.size() * frontier_sent_bytes_max);
  first[-1] = static_cast<char>(frontier_kind);
  journal::FieldWriter fields(first);
  fields.put(frontier.type.value);
  fields.put(frontier.source_number);
  fields.put(static_cast<std::uint32_t>(frontier.partition.value));
  fields.put(frontier.is_held ? 1U : 0U);
  for (const std::int64_t number :
       {frontier.until_ms, frontier.silent_until_ms, frontier.position.value, frontier.gated_ms})
    journal::put_signed(fields, number);
  fields.put(frontier.sent.size());
  for (const Frontier::Sent& sent : frontier.sent) {
    fields.put(sent.receiver.value);
    fields.put(sent.sender);
    fields.put(sent.end);
  }
  end_entry(fields.end());
}

Result<SectionReader> SectionReader::open(std::string_view bytes, Hosts& hosts, std::int64_t now_ns) {
  if (bytes.size() < section_header_bytes) return unreadable("a section is truncated");
  if (const auto version = journal::load<std::uint8_t>(bytes.data()); version != section_version) {
    return unreadable(fmt::format(
        "a section has version {}, but this host reads version {}: run the same release on all hosts",
        version, section_version));
  }
  const auto lane = journal::load<std::uint16_t>(bytes.data() + 1);
  if (lane >= ReplyAddress::callback_lane) return unreadable("a section has an invalid lane number");
  return SectionReader(bytes.substr(section_header_bytes), hosts, now_ns, lane);
}

Result<bool> SectionReader::next(SectionEntry& entry) {
  while (!rest_.empty()) {
    const std::size_t size =
        rest_.size() < entry_header_bytes ? 0 : journal::load<std::uint32_t>(rest_.data());
    if (size < entry_header_bytes || size > rest_.size()) {
      rest_ = {};
      return unreadable("an entry is truncated");
    }
    const auto kind = journal::load<std::uint8_t>(rest_.data() + entry_header_bytes - 1);
    const std::string_view bytes = rest_.substr(entry_header_bytes, size - entry_header_bytes);
    rest_.remove_prefix(size);
    if (kind > frontier_kind) continue;
    entry.is_credit = kind == credit_kind;
    entry.report.reset();
    entry.frontier.reset();
    if (kind == frontier_kind) {
      entry.frontier = read_frontier(bytes);
      if (entry.frontier) return true;
    } else if (kind == watermarks_kind) {
      entry.report = read_report(bytes);
      if (entry.report) return true;
    } else if (entry.is_credit) {
      journal::FieldReader fields(bytes);
      entry.lane = fields.number_of<std::uint16_t>();
      entry.credit.bytes = fields.number_of<std::uint32_t>();
      entry.credit.tells = fields.number_of<std::uint32_t>();
      if (fields.ok()) return true;
    } else {
      entry.parts = {.kind = EnvelopeKind{kind}};
      if (read_envelope(bytes, entry)) return true;
    }
    return unreadable(fmt::format("an entry of kind {} is truncated, too long or malformed", kind));
  }
  return false;
}

[[gnu::flatten]] bool SectionReader::read_envelope(std::string_view bytes, SectionEntry& entry) const {
  if (bytes.size() < entry_names_bytes) return false;
  EnvelopeParts& parts = entry.parts;
  parts.type = TypeNumber{journal::load<std::uint32_t>(bytes.data())};
  parts.status = journal::load<std::uint32_t>(bytes.data() + sizeof(std::uint32_t));
  parts.message = MessageNumber{parts.status};
  journal::FieldReader fields(bytes.substr(entry_names_bytes));
  const auto flags = fields.number_of<std::uint32_t>();
  parts.only_if_active = (flags & only_if_active_bit) != 0;
  parts.from_host = (flags & from_host_bit) != 0;
  parts.is_external = (flags & external_bit) != 0;
  parts.is_deferred = (flags & deferred_bit) != 0;
  parts.inherits_key = (flags & inherits_key_bit) != 0;
  parts.hops = static_cast<std::uint8_t>(flags / hops_unit);
  parts.receipt = Receipt{static_cast<std::uint8_t>(flags / receipt_unit % 4)};
  parts.shard = ShardId{fields.number_of<std::uint32_t>()};
  entry.decision = fields.number_of<DecisionStamp>();
  parts.codec = fields.number_of<shoal_codec>();
  parts.id = fields.text();
  const std::string_view body = fields.text();
  parts.body = (flags & null_body_bit) != 0 ? null_bytes : to_bytes(body);
  parts.traceparent = fields.text();
  parts.request_id = fields.text();
  if (goes_back(parts.kind)) entry.lane = fields.number_of<std::uint16_t>();
  std::uint64_t asker = 0;
  if ((flags & address_bit) != 0) {
    asker = fields.number();
    parts.reply_to.lane = fields.number_of<std::uint16_t>();
    parts.reply_to.slot = fields.number_of<std::uint32_t>();
    parts.reply_to.number = fields.number_of<std::uint32_t>();
    const std::int64_t time = fields.number_of<std::uint32_t>();
    if (time != 0) parts.deadline_ns = now_ns_ + (time - 1) * ns_per_ms;
    if (asker == 0 || parts.reply_to.lane >= ReplyAddress::callback_lane) return false;
  }
  if ((flags & tell_mark_bit) != 0) {
    entry.tell = take_tell_mark(fields);
    parts.tell = &entry.tell;
    parts.sender_id = fields.text();
  }
  if ((flags & ask_id_bit) != 0) {
    entry.ask_id = take_ask_id(fields);
    parts.ask_id = &entry.ask_id;
  }
  if ((flags & event_time_bit) != 0) parts.event_time_ms = journal::read_event_time(fields, parts.behind);
  if (!fields.ok() || !is_within_bounds(parts) || !has_what_its_kind_needs(parts)) return false;
  if (asker != 0) parts.reply_to.host = hosts_->add(asker);
  if (!parts.id.empty()) parts.hash = hash_of(parts.id);
  return true;
}

}  // namespace shoal::engine
