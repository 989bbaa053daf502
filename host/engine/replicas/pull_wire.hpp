#pragma once
// A pull is the ask with which a host fetches the changes of one shard of a replicated type. These are its
// body and the body of its reply. README.md specifies the encoding.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::engine {

inline constexpr std::size_t replica_state_bytes_max = 8 * 1024 * 1024;  // one entity's JSON

// How much of a shard's ChangeFeed a host has received.
struct FeedCursor {
  bool operator==(const FeedCursor&) const = default;

  std::uint64_t epoch = 0;   // identifies one opening of the shard; 0 before the first answer
  std::uint64_t number = 0;  // the last change that the host has, or will have at the end of its scan
  // During a scan, the last id that has been sent. A scan sends all entities, ordered by id.
  std::optional<std::string> scanned{};
};

struct Pull {
  bool operator==(const Pull&) const = default;

  FeedCursor cursor;
  bool has_replica = false;  // the host has completed a scan of the shard before
};

// The values are sent.
enum class FeedState : std::uint8_t {
  present,
  erased,
  unreadable,  // the entity exists, but its home cannot describe it, so a replica keeps what it has
};

struct FeedChange {
  bool operator==(const FeedChange&) const = default;

  FeedState state = FeedState::present;
  std::string_view id;
  std::string_view json{};  // empty unless the state is `present`
};

struct PullAnswer {
  bool operator==(const PullAnswer&) const = default;

  FeedCursor cursor;  // for the next pull
  bool starts_scan = false;
  std::vector<FeedChange> changes{};
};

// An upper bound of what the change adds to an encoded answer.
constexpr std::size_t encoded_bytes(const FeedChange& change) {
  return change.id.size() + change.json.size() + 8;
}

std::string encode_pull(const Pull& pull);
std::string encode_pull_answer(const PullAnswer& answer);
// Both return nullopt for malformed input. The answer's changes point into `bytes`.
std::optional<Pull> decode_pull(std::string_view bytes);
std::optional<PullAnswer> decode_pull_answer(std::string_view bytes);

}  // namespace shoal::engine
