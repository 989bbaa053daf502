#include "host/api/pending_letters.hpp"

namespace shoal::management {
namespace {

void add_letter_filters(Fields& fields, LetterScan& scan) {
  fields.add("id", scan.id, "Only those for this entity.").optional();
  fields.add("reason", scan.reason, "Only those with this reason.").optional();
  fields.add("cause", scan.cause, "Only those with this cause.").optional();
  fields.add("since_ms", scan.since_ms, "Only those that failed at or after this Unix time.").optional();
  fields.add("until_ms", scan.until_ms, "Only those that failed before this Unix time.").optional();
  fields.add("cursor", scan.cursor, "An element of an earlier reply's `next`. Omit it to begin a scan.")
      .optional();
}

void add_next_cursors(Fields& fields, std::vector<std::string>& next) {
  fields.add("next", next,
             "Request each of these cursors, with the same filters. The first reply has only cursors, which "
             "end at the topics' current end offsets.");
}

template <class Letter>
void add_letter_failure(Fields& fields, Letter& letter) {
  fields.add("type", letter.type, "The receiver's type.").null_if_empty();
  fields.add("message", letter.message, "The message's name.").null_if_empty();
  fields.add("reason", letter.reason, "Why it failed, as an identifier.").null_if_empty();
  fields.add("obstacle", letter.obstacle, "Why it cannot be replayed, such as `foreign` or `truncated`.")
      .null_if_empty();
}

}  // namespace

void describe(Fields& fields, LetterScan& scan) {
  fields.add("type", scan.type, "Only those for this entity type.").optional();
  add_letter_filters(fields, scan);
}

void describe(Fields& fields, LetterBodyScan& scan) {
  add_type(fields, scan.type);
  add_letter_filters(fields, scan);
  add_limit(fields, scan.limit);
}

void describe(Fields& fields, LetterCause& cause) {
  fields.name("DeadLetterCause", "What a group of dead letters has in common.");
  fields.add("cause", cause.cause, "Identifies the group on every host.").null_if_empty();
  add_letter_failure(fields, cause);
  fields.add("error", cause.error, "The error message, with `*` for numbers and ids.");
  fields.add("example_id", cause.example_id, "One of the receivers, percent-encoded.")
      .percent_encoded()
      .null_if_empty();
  fields.add("example_error", cause.example_error, "That receiver's error message, up to 256 bytes.");
}

void describe(Fields& fields, PendingLetter& letter) {
  fields.add("identity", letter.identity, "The same in all copies of a dead letter.");
  fields.add("cause", letter.cause, "Its cause's identifier.");
  fields.add("place", letter.place, "Where this copy is stored; in Kafka, TOPIC/PARTITION/OFFSET.");
  fields.add("time_ms", letter.time_ms, "When it failed, in Unix time.");
  fields.add("receiver", letter.receiver, "A hash of the receiver.");
  fields.add("order", letter.order, "Sorts one receiver's dead letters by when they first failed.");
}

void describe(Fields& fields, PendingLetters& page) {
  fields.name("PendingDeadLetters", "A page of a scan.");
  fields.add("causes", page.causes, "The causes of this page's letters.");
  fields.add("letters", page.letters, "At most 20,000 dead letters, including copies.");
  add_next_cursors(fields, page.next);
}

void describe(Fields& fields, LetterBody::Header& header) {
  fields.add("name", header.name, "The header's name.");
  fields.add("value", header.value, "A string, `{\"base64\": …}` or null.").json();
}

void describe(Fields& fields, LetterBody& letter) {
  describe(fields, static_cast<PendingLetter&>(letter));
  add_letter_failure(fields, letter);
  fields.add("id", letter.id, "The receiver's id, percent-encoded.").percent_encoded().null_if_empty();
  fields.add("kind", letter.kind, "What has failed, such as `record`, `tell` or `reply`.");
  fields.add("error", letter.error, "The error message of the host or the module.");
  fields.add("headers", letter.headers, "The original headers, and those that the host has added.");
  fields.add("body", letter.body, "The decoded body; otherwise a string, `{\"base64\": …}` or null.").json();
}

void describe(Fields& fields, LetterBodies& page) {
  fields.name("DeadLetterBodies", "A page of a scan, with bodies.");
  fields.add("letters", page.letters, "The dead letters, including copies.");
  add_next_cursors(fields, page.next);
}

void describe(Fields& fields, LetterBatch& batch) {
  fields.add("note", batch.note, "A text for the audit log, such as the filters.").optional();
  fields.add("letters", batch.letters, "For each dead letter, the places of its copies, joined by spaces.");
  fields.add("allow_unsigned", batch.allows_unsigned, "Also replay those with the obstacle `unsigned`.")
      .optional();
}

void describe(Fields& fields, SettledCounts& counts) {
  fields.add("replayed", counts.replayed, "How many were processed.");
  fields.add("discarded", counts.discarded, "How many were discarded.");
  fields.add("failed_again", counts.failed_again, "How many have become new dead letters.");
  fields.add("already_settled", counts.already_settled, "How many had been replayed or discarded before.");
  fields.add("skipped", counts.skipped, "How many cannot be replayed, or have expired.");
}

void describe(Fields& fields, SettledBatch& batch) {
  fields.name("SettledDeadLetters", "The outcome of a replay or a discard.");
  describe(fields, static_cast<SettledCounts&>(batch));
  fields.add("remaining", batch.remaining,
             "The ascending indexes of the letters that must be sent again, before any later ones.");
}

void describe(Fields& fields, SettledTotals& totals) {
  describe(fields, static_cast<SettledCounts&>(totals));
  fields.add("remaining", totals.remaining);
}

}  // namespace shoal::management
