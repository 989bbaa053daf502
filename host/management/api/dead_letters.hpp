#pragma once
// This file declares the HTTP endpoint for dead letters, which are Kafka records and messages that could not
// be processed.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/parameters.hpp"

namespace shoal::management {

struct DeadLetter {
  struct Sender {
    std::string type;
    std::string id;
  };
  struct Position {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
  };
  std::uint64_t number = 0;
  std::int64_t time_ms = 0;
  std::string kind;
  std::string reason;
  std::string detail;
  std::string type;
  std::string id;
  std::string message;
  std::uint64_t body_bytes = 0;
  std::optional<Sender> sender{};
  std::optional<Position> position{};
};

inline void describe(Fields& fields, DeadLetter::Sender& sender) {
  fields.add("type", sender.type, "The sender's type.");
  fields.add("id", sender.id, "The sender's id, percent-encoded.").percent_encoded();
}

inline void describe(Fields& fields, DeadLetter::Position& position) {
  fields.add("topic", position.topic, "The record's topic.");
  fields.add("partition", position.partition, "The record's partition.");
  fields.add("offset", position.offset, "The record's offset.");
}

inline void describe(Fields& fields, DeadLetter& letter) {
  fields.name("DeadLetter", "A record or message that could not be processed. Unknown values are null.");
  fields.add("number", letter.number, "A sequence number that increases while the host runs.");
  fields.add("time_ms", letter.time_ms, "When it was rejected, in Unix time.");
  fields.add("kind", letter.kind, "What was rejected.").one_of({"record", "tell", "ask", "reply", "turn"});
  fields.add("reason", letter.reason, "The cause, as an identifier.");
  fields.add("detail", letter.detail, "The error message of the host or the module.");
  fields.add("type", letter.type, "The recipient's type.").null_if_empty();
  fields.add("id", letter.id, "The recipient's id, percent-encoded.").percent_encoded().null_if_empty();
  fields.add("message", letter.message, "The message's name.").null_if_empty();
  fields.add("body_bytes", letter.body_bytes, "The size of the body.");
  fields.add("sender", letter.sender, "The entity that sent the ask.");
  fields.add("position", letter.position, "Where a Kafka record came from.");
}

struct DeadLetterPage {
  std::vector<DeadLetter> dead_letters;
  std::uint64_t last = 0;
  std::uint64_t missed = 0;
};

inline void describe(Fields& fields, DeadLetterPage& page) {
  fields.name("DeadLetterList", "A page of dead letters.");
  fields.add("dead_letters", page.dead_letters, "The dead letters, oldest first.");
  add_page_position(fields, page);
}

namespace endpoints {

inline constexpr Endpoint<PageQuery, DeadLetterPage> list_dead_letters{{
    .method = Method::get,
    .path = "/v1/dead-letters",
    .id = "listDeadLetters",
    .summary = "List the host's recent dead letters",
    .access = Access::read,
    .right = Right::monitor,
}};

}  // namespace endpoints
}  // namespace shoal::management
