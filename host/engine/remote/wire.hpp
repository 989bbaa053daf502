#pragma once
// These classes encode and decode the envelopes (messages) that hosts exchange. WIRE.md describes the format.
// They do no I/O, and the caller passes the time.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/frontier.hpp"
#include "host/engine/messages/hosts.hpp"
#include "host/engine/messages/message_batch.hpp"
#include "host/engine/messages/watermark_report.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

// Encodes a section: the envelopes that one lane sends to one host in a single transport message. The writer
// reuses its buffer.
class SectionWriter {
 public:
  // `hosts` must outlive the writer.
  SectionWriter(const Hosts& hosts, std::uint16_t lane) : hosts_(hosts), lane_(lane) {}

  // Begins a section. Deadlines are encoded as the time remaining at `now_ns`.
  void begin(std::int64_t now_ns);
  // Requires: the envelope's kind is not `incompatible`.
  void add(const Envelope& envelope);
  void add(std::uint16_t to_lane, const Credit& credit);
  void add(const WatermarkReport& report);
  void add(const Frontier& frontier);

  // The result is valid until the next call of any method.
  std::string_view bytes() const { return {bytes_.data() + first_byte, size_ - first_byte}; }

 private:
  // A section starts at this offset in the buffer, for speed. AMD processors copy 15 times slower if the
  // destination's offset within its page is 1 to 31 bytes above the source's. That would happen if a section
  // started at offset 0: large buffers are page-aligned, and the transport copies the section into a buffer
  // of its own, behind a header of a few bytes.
  static constexpr std::size_t first_byte = 64;

  char* begin_entry(std::size_t bytes_max);
  void end_entry(const char* end);

  const Hosts& hosts_;
  std::uint16_t lane_;
  std::int64_t now_ns_ = 0;
  std::string bytes_;
  std::size_t size_ = first_byte;
};

// One entry of a section. Its string views point into the section, and `parts.tell` points into the entry
// itself.
struct SectionEntry {
  bool is_credit = false;
  // The local lane to which a flow-control credit or a returning envelope is addressed.
  std::uint16_t lane = 0;
  Credit credit;
  EnvelopeParts parts;
  DecisionStamp decision = 0;
  TellMark tell;
  AskId ask_id;
  // If one of these is set, the entry is neither a credit nor an envelope.
  std::optional<WatermarkReport> report;
  std::optional<Frontier> frontier;
};

// Decodes a section from another host. The reader checks sizes, ranges and the required fields of each
// envelope kind; the caller must check types, shards and local lanes. Errors are invalid_argument.
class SectionReader {
 public:
  // `bytes` and `hosts` must outlive the reader. The hosts of the askers in the section are added to `hosts`.
  static Result<SectionReader> open(std::string_view bytes, Hosts& hosts, std::int64_t now_ns);

  // The sending lane.
  std::uint16_t lane() const { return lane_; }
  // Reads the next entry, and returns false at the end. Entries of unknown kinds, from later versions, are
  // skipped. After an error, reading can continue with the next entry if the size of the bad entry was
  // readable.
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

}  // namespace shoal::engine
