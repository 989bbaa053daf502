#pragma once
// These functions encode and decode the records of a shard's log, as specified in FORMAT.md. Encoding never
// allocates, and decoding stops allocating once its buffers have warmed up.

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

// Returns the encoded size, including the header.
std::size_t encoded_bytes(const RecordBody& body);
// A cheaper upper bound of encoded_bytes(body), which assumes the maximum length for every number.
std::size_t encoded_bytes_max(const RecordBody& body);

// Writes the record without its checksum, which record_sums.hpp adds later, and returns encoded_bytes(body).
// Requires: header.kind matches the body; no AskAnswer body is longer than answer_bytes_max.
std::size_t encode(const RecordHeader& header, const RecordBody& body, char* to);

// The error for a record whose RecordKind this version does not know.
Error unknown_kind();
// Changes the epoch of an encoded record, whose checksum must then be recomputed.
// Requires: the record's checksum has been verified.
void set_epoch(char* record, Epoch epoch);

class RecordDecoder {
 public:
  // The result is valid until the next call or the decoder's destruction. It also points into `record`, which
  // must stay valid. Fails if the kind is unknown or the fields are malformed.
  Result<const Record*> decode(std::string_view record);

 private:
  void clear();
  bool read_body(std::string_view fields, RecordKind kind, RecordBody& body);
  bool read(std::string_view fields, TurnRecord& turn);
  bool read(std::string_view fields, States& states);
  bool read(std::string_view fields, CheckpointPart& part);
  void read_effects(FieldReader& reader, Effects& effects);
  void read_reminders(FieldReader& reader);
  std::span<const LetterMark> read_letters(FieldReader& reader);
  void read_requests(FieldReader& reader);
  Emit read_emit(FieldReader& reader);
  bool read_tells(FieldReader& reader);
  std::span<const std::string_view> read_entities(FieldReader& reader);
  void lay_headers();

  Record record_;
  std::vector<Event> events_;
  std::vector<SourcePosition> sources_;
  std::vector<Emit> emits_;
  std::vector<PendingEmit> pending_;
  std::vector<TellBlock> tells_;
  std::vector<Header> headers_;
  std::vector<std::size_t> headers_end_;  // for each emit, where its headers end in `headers_`
  std::vector<Reminder> reminders_;
  std::vector<AskAnswer> answers_;
  std::vector<OpenAsk> asks_;
  std::vector<LetterMark> letters_;
  std::vector<StoredState> states_;
  std::vector<ChangeTime> change_times_;
  std::vector<SourceProgress> progress_;
  std::vector<OffsetRange> ranges_;
  std::vector<std::size_t> ranges_end_;  // for each source, where its ranges end in `ranges_`
  std::vector<std::string_view> entities_;
};

}  // namespace shoal::journal
