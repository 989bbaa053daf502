#pragma once
// This file declares the HTTP endpoint for dead letters, which are Kafka records and messages that could not
// be processed.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/api/parameters.hpp"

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
  std::string host{};  // set only in a cluster's merged list
  bool is_stored = false;
};

void describe(Fields& fields, DeadLetter::Sender& sender);

void describe(Fields& fields, DeadLetter::Position& position);

void describe(Fields& fields, DeadLetter& letter);

// A part of one host's dead letters.
struct DeadLetterPage {
  std::vector<DeadLetter> dead_letters;
  std::uint64_t last = 0;
  std::uint64_t missed = 0;
};

struct DeadLetterQuery {
  std::optional<std::string> after;
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, DeadLetterQuery& query);

struct DeadLetterList {
  std::vector<DeadLetter> dead_letters;
  std::string last;
  std::uint64_t missed = 0;
  Unanswered unanswered{};
};

void describe(Fields& fields, DeadLetterList& list);

// Returns the first `limit` dead letters with numbers above `after`. Without `after`, returns the latest
// `limit` dead letters.
using ReadDeadLetters = std::function<DeadLetterPage(std::optional<std::uint64_t> after, std::size_t limit)>;

namespace endpoints {

inline constexpr Endpoint<DeadLetterQuery, DeadLetterList> list_dead_letters{{
    .method = Method::get,
    .path = "/v1/dead-letters",
    .id = "listDeadLetters",
    .summary = "List the recent dead letters of all hosts",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
}};

}  // namespace endpoints
}  // namespace shoal::management
