#pragma once
// Envelopes as they travel between hosts; WIRE.md has the bytes. Pure: time comes in.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/hosts.hpp"
#include "host/lanes/messages/message_batch.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// Makes what one lane sends to one host at once. Its memory is used again.
class SectionWriter {
 public:
  // `hosts` outlives it.
  SectionWriter(const Hosts& hosts, std::uint16_t lane) : hosts_(hosts), lane_(lane) {}

  // Begins a section. Deadlines are written as the time that is left at `now_ns`.
  void begin(std::int64_t now_ns);
  // Requires: it is not `incompatible`.
  void add(const Envelope& envelope);
  void add(std::uint16_t to_lane, const Credit& credit);

  // Valid until the next call.
  std::string_view bytes() const { return {bytes_.data() + first_byte, size_ - first_byte}; }

 private:
  // The transport copies a section behind a header of a few bytes, and large blocks begin with a page. AMD's
  // processors copy 15 times slower to a place that is 1 to 31 bytes further in its page than the source.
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
  std::uint16_t lane = 0;  // of this host, that a credit is for, or what goes back
  Credit credit;
  EnvelopeParts parts;
  DecisionStamp decision = 0;
  TellMark tell;
  AskId ask_id;
};

// Reads a section of another host. It checks sizes and ranges, and what each kind must have; types, shards
// and this host's lanes are the caller's to check. Errors are invalid_argument.
class SectionReader {
 public:
  // `bytes` and `hosts` outlive it. Hosts that askers wait on get their numbers there.
  static Result<SectionReader> open(std::string_view bytes, Hosts& hosts, std::int64_t now_ns);

  // That has sent it.
  std::uint16_t lane() const { return lane_; }
  // False at the end. Entries of kinds that a later version adds are passed over. After an error it goes on
  // with the next entry, if the size of this one could be read.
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
