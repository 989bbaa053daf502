#pragma once
// The encoding of envelopes between hosts. WIRE.md describes the format. Pure: time is an argument.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/hosts.hpp"
#include "host/lanes/messages/message_batch.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// Encodes a section: the envelopes that one lane sends to one host at once. Its buffer is reused.
class SectionWriter {
 public:
  // `hosts` outlives it.
  SectionWriter(const Hosts& hosts, std::uint16_t lane) : hosts_(hosts), lane_(lane) {}

  // Begins a section. Deadlines are encoded as the time remaining at `now_ns`.
  void begin(std::int64_t now_ns);
  // Requires: it is not `incompatible`.
  void add(const Envelope& envelope);
  void add(std::uint16_t to_lane, const Credit& credit);

  // Valid until the next call.
  std::string_view bytes() const { return {bytes_.data() + first_byte, size_ - first_byte}; }

 private:
  // The transport copies a section behind a header of a few bytes, and large allocations are page-aligned.
  // AMD processors copy 15 times slower if the destination's page offset is 1 to 31 bytes above the source's.
  static constexpr std::size_t first_byte = 64;

  char* begin_entry(std::size_t bytes_max);
  void end_entry(const char* end);

  const Hosts& hosts_;
  std::uint16_t lane_;
  std::int64_t now_ns_ = 0;
  std::string bytes_;
  std::size_t size_ = first_byte;
};

// One entry of a section. Views point into the section, and `parts.tell` into the entry.
struct SectionEntry {
  bool is_credit = false;
  std::uint16_t lane = 0;  // the local lane that a credit or a returning envelope is for
  Credit credit;
  EnvelopeParts parts;
  DecisionStamp decision = 0;
  TellMark tell;
  AskId ask_id;
};

// Decodes a section from another host. It checks sizes, ranges and each kind's required fields; the caller
// checks types, shards and local lanes. Errors are invalid_argument.
class SectionReader {
 public:
  // `bytes` and `hosts` outlive the reader. The askers' hosts are added to `hosts`.
  static Result<SectionReader> open(std::string_view bytes, Hosts& hosts, std::int64_t now_ns);

  // The sending lane.
  std::uint16_t lane() const { return lane_; }
  // Returns false at the end. Entries of unknown kinds, from later versions, are skipped. After an error,
  // reading continues with the next entry if the size of this one was readable.
  Result<bool> next(SectionEntry& entry);

 private:
  SectionReader(std::string_view rest, Hosts& hosts, std::int64_t now_ns, std::uint16_t lane)
      : rest_(rest), hosts_(&hosts), now_ns_(now_ns), lane_(lane) {}

  bool read_envelope(std::string_view bytes, SectionEntry& entry) const;

  std::string_view rest_;
  Hosts* hosts_;
  std::int64_t now_ns_;
  std::uint16_t lane_;
};

}  // namespace shoal::lanes
