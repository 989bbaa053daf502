#pragma once
// Records as bytes: FORMAT.md. Pure; encoding allocates nothing, decoding nothing once warm.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "journal/record.hpp"
#include "journal/record_header.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

class FieldReader;

// With the header.
std::size_t encoded_bytes(const RecordBody& body);
// At least encoded_bytes(body), for less work: every number counts as its longest.
std::size_t encoded_bytes_max(const RecordBody& body);

// Writes encoded_bytes(body) bytes, which it gives, without their checksum: record_sums puts that in.
// Requires: header.kind is the body's; no answer is longer than answer_bytes_max.
std::size_t encode(const RecordHeader& header, const RecordBody& body, char* to);

Error unknown_kind();
// Makes `record` the same record of another epoch, which has no checksum yet. Requires: as header_of.
void set_epoch(char* record, Epoch epoch);

class RecordDecoder {
 public:
  // It lives until the next call or the end of the decoder, its views also only as long as `record` does.
  // Error: the record is of no known kind, or its fields are not what FORMAT.md says.
  Result<const Record*> decode(std::string_view record);

 private:
  void clear();
  bool read_body(std::string_view fields, RecordKind kind, RecordBody& body);
  bool read(std::string_view fields, TurnRecord& turn);
  bool read(std::string_view fields, States& states);
  bool read(std::string_view fields, CheckpointPart& part);
  void read_effects(FieldReader& reader, Effects& effects);
  void read_reminders(FieldReader& reader);
  void read_requests(FieldReader& reader);
  Emit read_emit(FieldReader& reader);
  std::span<const std::string_view> read_entities(FieldReader& reader);
  void lay_headers();

  Record record_;
  std::vector<Event> events_;
  std::vector<SourcePosition> sources_;
  std::vector<Emit> emits_;
  std::vector<PendingEmit> pending_;
  std::vector<Header> headers_;
  std::vector<std::size_t> headers_end_;  // after each emit
  std::vector<Reminder> reminders_;
  std::vector<AskAnswer> answers_;
  std::vector<OpenAsk> asks_;
  std::vector<StoredState> states_;
  std::vector<SourceProgress> progress_;
  std::vector<OffsetRange> ranges_;
  std::vector<std::size_t> ranges_end_;  // after each source
  std::vector<std::string_view> entities_;
};

}  // namespace shoal::journal
