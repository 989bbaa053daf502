#pragma once
// These structs describe the records of a shard's log. The same structs are used for encoding and decoding,
// and FORMAT.md specifies the format. In this file, "record" means a log record unless it says "Kafka
// record". A turn is one run of an entity's code, such as the handling of one message.
//
// The structs do not own their texts and lists. When encoding, these belong to the caller. When decoding,
// they belong to the input and the RecordDecoder.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <variant>

#include "journal/ids.hpp"
#include "journal/tell_block.hpp"
#include "journal/watermarks.hpp"

namespace shoal::journal {

// These values are stored in logs, so they must never be reused.
// A "remembered" entity is restarted after a failover without waiting for a message.
enum class RecordKind : std::uint8_t {
  turn = 1,              // the events and effects of one turn (durability `events`)
  state = 2,             // the final states and the effects of one batch of turns (durability `state`)
  snapshot = 3,          // an entity's state
  checkpoint_begin = 4,  // the shard's whole state is rewritten from here on
  checkpoint_part = 5,   // the current consumed offsets, pending outputs and reminders
  checkpoint_end = 6,    // recovery no longer needs anything before the checkpoint_begin
  renew = 7,             // renews the owner's lease for answering reads
  closed = 8,            // the owner has stopped; this is the last record of its epoch
  entity_started = 9,    // the entities are remembered from now on
  entity_stopped = 10,   // the entities are no longer remembered
  crashes = 11,          // turns that have crashed a host, or are suspected of it
  producer = 12,         // the transactional producer that may send the shard's emits
  change_times = 13,     // when entities last changed; part of a checkpoint
  watermarks = 14,       // the shard's progress in event time
  fragment = 15,         // a piece of a larger record
  light_begin = 16,      // the shard's small tables are rewritten from here on
  light_end = 17,        // they are complete
  annotation = 18,       // a fact about the shard that no turn has produced
};

struct Event {
  std::uint32_t number = 0;   // shoal::event_number of the event's name
  std::uint32_t version = 0;  // the version of the event's encoding
  std::string_view bytes;
  friend bool operator==(const Event&, const Event&) = default;
};

// A SourcePosition with this offset is an operator's seek. It replaces all that the log has said about the
// partition, which continues at `finished_below`.
inline constexpr std::int64_t seek_offset = -2;
// A SourcePosition with this offset identifies no record. Its `timestamp_ms` is the partition's watermark at
// the offset `finished_below - crc`. A recovery reads the finished records from there on again for their
// times.
inline constexpr std::int64_t watermark_offset = -3;
// Likewise, but `timestamp_ms` is the newest Kafka timestamp so far.
inline constexpr std::int64_t timestamp_offset = -4;

// Identifies the Kafka record that a turn consumed.
struct SourcePosition {
  std::uint32_t source = 0;  // a source_number(), or another kind of source (FORMAT.md)
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::int64_t finished_below = 0;  // all lower offsets are finished, even if the log does not list them
  std::int64_t timestamp_ms = 0;    // together with `crc`, detects a recreated topic
  std::uint32_t crc = 0;
  std::uint32_t before = 0;  // how many directly preceding offsets this position also covers
  friend bool operator==(const SourcePosition&, const SourcePosition&) = default;
};

// A run of finished offsets, [first, end).
struct OffsetRange {
  std::int64_t first = 0;
  std::int64_t end = 0;
  friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

// Says how far a shard has consumed a partition: all offsets below `last.finished_below`, and the ranges in
// `finished_above`. `last` is the consumed Kafka record with the highest offset.
struct SourceProgress {
  SourcePosition last;
  std::span<const OffsetRange> finished_above;  // in ascending order
};

struct Header {
  std::string_view name;
  std::optional<std::string_view> value;
  friend bool operator==(const Header&, const Header&) = default;
};

// An output, normally a Kafka record, that is sent once its log record is committed. Its id consists of the
// shard, the log record's sequence number, and the emit's index in that log record.
struct Emit {
  std::string_view sink;  // never empty
  std::optional<std::string_view> key;
  std::optional<std::string_view> value;
  std::span<const Header> headers;
  std::int64_t timestamp_ms = -1;  // -1 stands for the time of sending
};

// Identifies an emit by the sequence number of its log record and its index in that log record.
struct EmitId {
  Sequence sequence;
  std::uint32_t index = 0;
  friend constexpr auto operator<=>(const EmitId&, const EmitId&) = default;
};

struct PendingEmit {
  EmitId id;
  Emit emit;
};

inline constexpr std::int64_t reminder_cancelled = -1;
inline constexpr std::int64_t row_put = -2;
inline constexpr std::int64_t row_erased = -3;
inline constexpr std::int64_t request_key = -4;
inline constexpr std::int64_t request_reply = -5;
// A row that expires has this due time, minus its event time of expiry.
inline constexpr std::int64_t row_put_expiring = -6;
inline constexpr std::int64_t row_expiry_ms_max = INT64_MAX + row_put_expiring;

// A change to a reminder or to a row. A row is logged as a reminder without a due time: `name` is its key,
// and `payload` is its value. So are an outside caller's idempotency key, which outlasts the erasure of its
// entity, and the reply to that request.
struct Reminder {
  bool is_row() const { return due_ms == row_put || due_ms == row_erased || is_expiring_row(); }
  bool is_expiring_row() const { return due_ms <= row_put_expiring; }
  // Requires: `is_expiring_row()`.
  std::int64_t expires_ms() const { return row_put_expiring - due_ms; }
  bool is_of_request() const { return due_ms == request_key || due_ms == request_reply; }

  std::string_view entity;
  std::string_view name;
  std::int64_t due_ms = 0;  // Unix time, or one of the constants above
  std::string_view payload;
  friend bool operator==(const Reminder&, const Reminder&) = default;
};

inline constexpr std::size_t answer_bytes_max = 4 * 1024;

// The outcome of a request. It is logged so that the shard's next owner can deduplicate a retry.
struct AskAnswer {
  std::string_view request;       // the key under which the request is deduplicated
  std::uint64_t check = 0;        // distinguishes different requests with the same key
  std::int64_t retention_ms = 0;  // how much longer the outcome is kept
  std::uint32_t state = 0;        // how the request was handled; FORMAT.md lists the values
  std::uint32_t status = 0;       // the reply's shoal_status
  std::uint32_t codec = 0;        // the shoal_codec of the body
  std::string_view body;          // has at most answer_bytes_max bytes

  friend bool operator==(const AskAnswer&, const AskAnswer&) = default;
};

// An ask by one of the shard's entities whose `on_reply` has not run yet.
struct OpenAsk {
  std::uint64_t number = 0;     // identifies the ask within the shard's log
  std::int64_t timeout_ms = 0;  // the remaining timeout
  std::string_view content;     // empty if the ask has ended

  friend bool operator==(const OpenAsk&, const OpenAsk&) = default;
};

// These values are stored in logs.
enum class LetterEvent : std::uint8_t {
  reset,    // all earlier marks are void
  issued,   // the shard has made these dead letters
  settled,  // they have been replayed or discarded
};

// Says what has happened to the dead letters [first, last] of a series.
struct LetterMark {
  LetterEvent event = LetterEvent::reset;
  std::uint64_t series = 0;
  std::uint64_t first = 0;
  std::uint64_t last = 0;
  friend bool operator==(const LetterMark&, const LetterMark&) = default;
};

struct StoredState {
  std::string_view entity;
  std::uint64_t revision = 0;  // counts the entity's events or, with durability `state`, its states, from 1
  std::uint32_t version = 0;   // the version of the state's encoding
  std::string_view bytes;
  // The state covers the entity's log records before this one. Only the state store keeps it; it may be 0.
  Sequence as_of{};
  friend bool operator==(const StoredState&, const StoredState&) = default;
};

// The effects of turns, other than changes to the state.
struct Effects {
  std::int64_t now_ms = 0;          // the turn's Unix time
  std::string_view module_version;  // the version of the module that ran the turn
  std::span<const SourcePosition> sources;
  std::span<const Emit> emits;
  std::span<const Reminder> reminders;
  // This emit and all earlier emits need not be resent after a crash.
  std::optional<EmitId> emits_done;
  std::span<const AskAnswer> answers{};
  std::span<const OpenAsk> asks{};
  // The ids of erased entities. Erasures take effect first: a state or reminder of such an id in the same
  // record belongs to a new entity.
  std::span<const std::string_view> erased{};
  std::span<const TellBlock> tells{};
  std::span<const LetterMark> letters{};
};

struct TurnRecord {
  std::string_view entity;
  std::uint64_t revision = 0;  // the entity's revision after the last of the events
  std::uint32_t state_version = 0;
  std::span<const Event> events;
  Effects effects;
};
struct States {
  std::span<const StoredState> entities;
  Effects effects;
};
struct Snapshot {
  StoredState state;
  std::string_view module_version;
};
struct CheckpointBegin {};
// The parts of a checkpoint come directly before the checkpoint's end, and there are as many parts as the
// record size limit requires. Together they contain all consumed offsets, pending emits and reminders,
// including changes that turns have made since the checkpoint began. The `entity_started` records between the
// checkpoint_begin and the parts list all remembered entities.
struct CheckpointPart {
  std::span<const SourceProgress> sources;
  std::span<const PendingEmit> emits;
  std::span<const Reminder> reminders;
  std::span<const AskAnswer> answers{};
  std::span<const OpenAsk> asks{};
  std::span<const TellBlock> tells{};
  std::span<const LetterMark> letters{};
};
struct CheckpointEnd {
  Sequence begin;  // the sequence number of the matching checkpoint_begin
};
struct Renew {
  std::optional<EmitId> emits_done;
};
struct Closed {};
struct EntitiesStarted {
  std::span<const std::string_view> entities;
};
struct EntitiesStopped {
  std::span<const std::string_view> entities;
};

// Either text may be empty. The host encodes both.
struct Crashes {
  std::string_view crashes;
  std::string_view trace;
};

// Names the Kafka producer that a new owner must fence before it sends emits exactly once.
struct Producer {
  std::string_view transactional_id;
  // The last record whose emits that producer may have sent; 0 while its host owns the log.
  Sequence mark_max;
  Sequence mark_min;         // a mark that Kafka is known to have committed, or 0
  std::string_view journal;  // the journal that `mark_min` belongs to, named as in emit ids
};

struct ChangeTime {
  std::string_view entity;
  std::int64_t changed_ms = 0;  // Unix time, or 0 if it is unknown
};
// Only the checkpoints of a type whose entities expire have these records.
struct ChangeTimes {
  std::span<const ChangeTime> entities;
};

// See fragments.hpp.
struct Fragment {
  std::uint64_t offset = 0;  // of `bytes` in the encoding of the whole record
  std::string_view bytes;
};

// A light checkpoint repeats what a checkpoint does, except for snapshots, rows and reminders, which only the
// state store receives. It frees no log, and is never the base of a recovery without that store.
struct LightBegin {
  std::uint64_t settings = 0;  // a hash of the type's settings that decide what the checkpoint contains
};
struct LightEnd {
  Sequence begin;  // the sequence number of the matching light_begin
};

// These values are stored in logs. FORMAT.md says what the name and the value of each kind mean.
enum class AnnotationKind : std::uint8_t {
  parked,
  dropping_rows,
  reordered,
  receiver,
  lost_timer,
  resets,
  horizon,
  published,
  remains
};

// A `published` annotation's value is `published_none` plus the tag of the next entity to publish.
inline constexpr std::uint64_t published_none = 1;
inline constexpr std::uint64_t published_all = published_none + (std::uint64_t{1} << 32);

// Replaces the shard's annotation of that kind and name. The value 0 removes it.
struct Annotation {
  AnnotationKind kind = AnnotationKind::parked;
  std::string_view name;
  std::uint64_t value = 0;
};

// The order of the alternatives is that of RecordKind.
using RecordBody = std::variant<TurnRecord, States, Snapshot, CheckpointBegin, CheckpointPart, CheckpointEnd,
                                Renew, Closed, EntitiesStarted, EntitiesStopped, Crashes, Producer,
                                ChangeTimes, Watermarks, Fragment, LightBegin, LightEnd, Annotation>;

inline RecordKind kind_of(const RecordBody& body) { return static_cast<RecordKind>(body.index() + 1); }

// Returns the ids of the entities that the record erases.
inline std::span<const std::string_view> erased_by(const RecordBody& body) {
  if (const auto* turn = std::get_if<TurnRecord>(&body)) return turn->effects.erased;
  if (const auto* states = std::get_if<States>(&body)) return states->effects.erased;
  return {};
}

// Returns the Unix time of the record's turns. Requires: it is a `turn` or a `state` record.
inline std::int64_t time_ms_of(const RecordBody& body) {
  const auto* turn = std::get_if<TurnRecord>(&body);
  return (turn != nullptr ? turn->effects : std::get<States>(body).effects).now_ms;
}

// Returns the tells that the record's turns have sent.
inline std::span<const TellBlock> tells_sent_by(const RecordBody& body) {
  if (const auto* turn = std::get_if<TurnRecord>(&body)) return turn->effects.tells;
  if (const auto* states = std::get_if<States>(&body)) return states->effects.tells;
  return {};
}

struct RecordHeader {
  LogShard shard;
  Epoch epoch;
  Sequence sequence;
  RecordKind kind = RecordKind::turn;
  friend bool operator==(const RecordHeader&, const RecordHeader&) = default;
};

struct Record {
  RecordHeader header;
  RecordBody body;
};

}  // namespace shoal::journal
