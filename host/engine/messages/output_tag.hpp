#pragma once
// These functions build and take apart the tag that is sent with each produced Kafka record and comes
// back in its delivery report. The tag has three fields: the index of the output topic; the origin, which is
// the number of the consumed partition or durable shard that caused the output (0 for none); and the low bits
// of a ticket, which identifies an entry in that origin's OffsetLedger.

#include <cstddef>
#include <cstdint>

namespace shoal::engine {

inline constexpr unsigned ticket_bits = 26;
inline constexpr unsigned origin_bits = 14;
// How many outputs a host can number while it runs, including those of former revisions of its application.
inline constexpr std::size_t output_indexes = std::size_t{1} << 20;
// The producer has room for only this many values in the output's field, so OutputSender maps the outputs
// that have records in flight to slots.
inline constexpr std::uint32_t output_slots = 1'024;
inline constexpr std::uint64_t origins_max = std::uint64_t{1} << origin_bits;

// For a durable shard's outputs, the ticket's highest bit marks a retry after Kafka rejected the record. The
// other bits are then the record's index among the retried records.
inline constexpr unsigned emit_ticket_bits = ticket_bits - 1;
inline constexpr std::uint64_t sent_again = std::uint64_t{1} << emit_ticket_bits;

constexpr std::uint64_t lower_bits(std::uint64_t value, unsigned bits) {
  return value & ((std::uint64_t{1} << bits) - 1);
}

// Returns the tag for an origin and a ticket. The output topic is added when the record is sent.
constexpr std::uint64_t tag_of(std::uint64_t origin, std::uint64_t ticket) {
  return origin << ticket_bits | lower_bits(ticket, ticket_bits);
}
constexpr std::uint64_t tag_of_emit(std::uint64_t origin, std::uint64_t ticket) {
  return tag_of(origin, lower_bits(ticket, emit_ticket_bits));
}
constexpr std::uint64_t with_output(std::uint64_t tag, std::uint32_t output) {
  return std::uint64_t{output} << (origin_bits + ticket_bits) | lower_bits(tag, origin_bits + ticket_bits);
}
constexpr std::uint64_t output_of(std::uint64_t tag) { return tag >> (origin_bits + ticket_bits); }
constexpr std::uint64_t origin_number_of(std::uint64_t tag) {
  return lower_bits(tag >> ticket_bits, origin_bits);
}
constexpr std::uint64_t ticket_of(std::uint64_t tag) { return lower_bits(tag, ticket_bits); }

// Returns the tag for a dead letter that is being resent. Such a dead letter belongs to the lane itself, not
// to one of its shards. `number` is its index among the retried dead letters.
constexpr std::uint64_t tag_of_letter_again(std::uint64_t number) { return tag_of(0, sent_again | number); }
constexpr bool is_letter_again(std::uint64_t tag) {
  return origin_number_of(tag) == 0 && (ticket_of(tag) & sent_again) != 0;
}

// Among the other tags without an origin, this bit separates those of kept tells (see TellHolds) from those
// of replayed dead letters (see ReplayHolds).
inline constexpr std::uint64_t kept_tell_bit = sent_again >> 1U;
constexpr bool is_of_kept_tell(std::uint64_t tag) {
  return origin_number_of(tag) == 0 && !is_letter_again(tag) && (tag & kept_tell_bit) != 0;
}

}  // namespace shoal::engine
