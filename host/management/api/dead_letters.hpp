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

void describe(Fields& fields, DeadLetter::Sender& sender);

void describe(Fields& fields, DeadLetter::Position& position);

void describe(Fields& fields, DeadLetter& letter);

struct DeadLetterPage {
  std::vector<DeadLetter> dead_letters;
  std::uint64_t last = 0;
  std::uint64_t missed = 0;
};

void describe(Fields& fields, DeadLetterPage& page);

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
