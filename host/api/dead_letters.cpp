#include "host/api/dead_letters.hpp"

namespace shoal::management {

void describe(Fields& fields, DeadLetter::Sender& sender) {
  fields.add("type", sender.type, "The sender's type.");
  fields.add("id", sender.id, "The sender's id, percent-encoded.").percent_encoded();
}

void describe(Fields& fields, DeadLetter::Position& position) {
  fields.add("topic", position.topic, "The record's topic.");
  fields.add("partition", position.partition, "The record's partition.");
  fields.add("offset", position.offset, "The record's offset.");
}

void describe(Fields& fields, DeadLetter& letter) {
  fields.name("DeadLetter", "A record or message that could not be processed. Unknown values are null.");
  fields.add("number", letter.number, "A sequence number that increases while its host runs.");
  fields.add("time_ms", letter.time_ms, "When it was rejected, in Unix time.");
  fields.add("kind", letter.kind, "What was rejected.")
      .one_of({"record", "tell", "ask", "reply", "turn", "emit"});
  fields.add("reason", letter.reason, "The cause, as an identifier.");
  fields.add("detail", letter.detail, "The error message of the host or the module.");
  fields.add("type", letter.type, "The recipient's type.").null_if_empty();
  fields.add("id", letter.id, "The recipient's id, percent-encoded.").percent_encoded().null_if_empty();
  fields.add("message", letter.message, "The message's name.").null_if_empty();
  fields.add("body_bytes", letter.body_bytes, "The size of the body.");
  fields.add("sender", letter.sender, "The entity that sent the ask.");
  fields.add("position", letter.position, "Where a Kafka record came from.");
  fields.add("stored", letter.is_stored, "Whether it goes to a dead-letter topic or stays in a log.");
  fields.add("host", letter.host, "The member that rejected it. Absent on a standalone host.").optional();
}

void describe(Fields& fields, DeadLetterQuery& query) {
  fields
      .add("after", query.after,
           "The `last` of the previous page, or 0 to begin with the oldest. `limit` then applies to each "
           "member. By default, the latest dead letters are returned.")
      .optional();
  add_limit(fields, query.limit);
}

void describe(Fields& fields, DeadLetterList& list) {
  fields.name("DeadLetterList", "A page of dead letters.");
  fields.add("dead_letters", list.dead_letters, "The dead letters, oldest first.");
  add_page_position(fields, list);
  add_unanswered(fields, list.unanswered);
}

}  // namespace shoal::management
