#pragma once
// This file declares the HTTP endpoints for pending dead letters, which are those in a dead-letter topic or
// in a shard's log that have not been settled, that is, replayed or discarded.
//
// A host keeps no state between requests. A client first scans all pages, then removes copies and sorts the
// letters, and then settles them in batches.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/callback.hpp"
#include "host/api/parameters.hpp"

namespace shoal::management {

inline constexpr std::size_t letters_per_request_max = 20'000;

// An empty member matches every letter.
struct LetterFilter {
  std::string type{};
  std::string id{};
  std::string reason{};
  std::string cause{};
  std::optional<std::uint64_t> since_ms{};
  std::optional<std::uint64_t> until_ms{};
};

struct LetterScan : LetterFilter {
  std::string cursor{};
};

void describe(Fields& fields, LetterScan& scan);

struct LetterBodyScan : LetterScan {
  std::size_t limit = page_limit_default;
};

void describe(Fields& fields, LetterBodyScan& scan);

// What a group of dead letters has in common. See letter_causes.hpp.
struct LetterCause {
  std::string cause{};
  std::string type{};
  std::string message{};
  std::string reason{};
  std::string error{};
  std::string example_id{};
  std::string example_error{};
  std::string obstacle{};
};

void describe(Fields& fields, LetterCause& cause);

struct PendingLetter {
  std::string identity{};
  std::string cause{};
  std::string place{};
  std::int64_t time_ms = 0;
  std::uint32_t receiver = 0;
  std::string order{};
};

void describe(Fields& fields, PendingLetter& letter);

struct PendingLetters {
  std::vector<LetterCause> causes{};
  std::vector<PendingLetter> letters{};
  std::vector<std::string> next{};
};

void describe(Fields& fields, PendingLetters& page);

struct LetterBody : PendingLetter {
  struct Header {
    std::string name;
    std::string value = "null";  // JSON
  };
  std::string type{};
  std::string id{};
  std::string message{};
  std::string kind{};
  std::string reason{};
  std::string error{};
  std::string obstacle{};
  std::vector<Header> headers{};
  std::string body = "null";  // JSON
};

void describe(Fields& fields, LetterBody::Header& header);

void describe(Fields& fields, LetterBody& letter);

struct LetterBodies {
  std::vector<LetterBody> letters{};
  std::vector<std::string> next{};
};

void describe(Fields& fields, LetterBodies& page);

struct LetterBatch {
  std::string note{};
  std::vector<std::string> letters{};
  std::optional<bool> allows_unsigned{};
};

void describe(Fields& fields, LetterBatch& batch);

struct SettledCounts {
  std::uint64_t replayed = 0;
  std::uint64_t discarded = 0;
  std::uint64_t failed_again = 0;
  std::uint64_t already_settled = 0;
  std::uint64_t skipped = 0;
};

void describe(Fields& fields, SettledCounts& counts);

struct SettledBatch : SettledCounts {
  std::vector<std::uint32_t> remaining{};
};

void describe(Fields& fields, SettledBatch& batch);

// The sum of a command's batches.
struct SettledTotals : SettledCounts {
  std::uint64_t remaining = 0;
};

void describe(Fields& fields, SettledTotals& totals);

// The functions do not block. They fail with `invalid_argument` for a malformed cursor or place, with
// `refused` if Kafka denies access, and with `unavailable` if Kafka or a shard does not answer. [management]
class PendingLettersApi {
 public:
  virtual ~PendingLettersApi() = default;

  virtual void scan(LetterScan scan, Callback<PendingLetters> done) = 0;
  virtual void scan_bodies(LetterBodyScan scan, Callback<LetterBodies> done) = 0;
  virtual void replay(LetterBatch batch, Callback<SettledBatch> done) = 0;
  virtual void discard(LetterBatch batch, Callback<SettledBatch> done) = 0;
};

namespace endpoints {

inline constexpr Endpoint<LetterScan, PendingLetters> scan_letters{{
    .method = Method::get,
    .path = "/v1/dead-letters/pending",
    .id = "scanDeadLetters",
    .summary = "Scan the dead letters that have not been replayed or discarded",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {422, 500, 503, 504},
    .timeout_factor = 2,
}};

inline constexpr Endpoint<LetterBodyScan, LetterBodies> scan_letter_bodies{{
    .method = Method::get,
    .path = "/v1/dead-letters/pending/{type}",
    .id = "scanDeadLetterBodies",
    .summary = "Scan a type's pending dead letters, with their headers and bodies",
    .access = Access::read,
    .right = Right::read,
    .errors = {404, 422, 500, 503, 504},
    .timeout_factor = 2,
}};

inline constexpr Endpoint<LetterBatch, SettledBatch> replay_letters{{
    .method = Method::post,
    .path = "/v1/dead-letters/replay",
    .id = "replayDeadLetters",
    .summary = "Deliver dead letters to their receivers, in the given order",
    .access = Access::change,
    .right = Right::operate,
    .errors = {422, 500, 503, 504},
    .timeout_factor = 2,
}};

inline constexpr Endpoint<LetterBatch, SettledBatch> discard_letters{{
    .method = Method::post,
    .path = "/v1/dead-letters/discard",
    .id = "discardDeadLetters",
    .summary = "Discard dead letters, so that they are never replayed",
    .access = Access::change,
    .right = Right::operate,
    .errors = {422, 500, 503, 504},
    .timeout_factor = 2,
}};

}  // namespace endpoints
}  // namespace shoal::management
