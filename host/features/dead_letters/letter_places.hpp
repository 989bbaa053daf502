#pragma once
// These types say where dead letters are stored, and have a text form for the HTTP API.
//
// A store is either a dead-letter topic, or "log:TYPE" for the letters that a type's logs retain. The latter
// has a partition for each shard, and its offsets are derived from the letters' emit ids.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/kafka/record_sender.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

inline constexpr std::string_view log_store_prefix = "log:";

// Its text is STORE/PARTITION/OFFSET.
struct LetterPlace {
  std::string store;
  std::int32_t partition = 0;
  std::int64_t offset = 0;

  // Fails with `invalid_argument`.
  static Result<LetterPlace> parse(std::string_view text);
  std::string text() const;
  friend auto operator<=>(const LetterPlace&, const LetterPlace&) = default;
};

// Ranges of offsets in one store. Its text is STORE/PARTITION.BEGIN.END/PARTITION.BEGIN.END…
struct LetterRanges {
  struct Range {
    std::int32_t partition = 0;
    std::int64_t begin = 0;
    std::int64_t end = 0;  // exclusive
  };
  std::string store;
  std::vector<Range> ranges{};

  // Fails with `invalid_argument`.
  static Result<LetterRanges> parse(std::string_view text);
  std::string text() const;
  bool is_log() const { return store.starts_with(log_store_prefix); }
  std::string log_type() const { return is_log() ? store.substr(log_store_prefix.size()) : ""; }
};

enum class Gaps : std::uint8_t { include, exclude };
// Returns the fewest ranges that cover the places, by store. With `Gaps::include`, that is one per partition.
std::vector<LetterRanges> ranges_of(std::vector<LetterPlace> places, Gaps gaps);

// Gets each partition's letters in order. It returns false to leave this letter and the later ones unread.
// There is no record for a letter that the settled topic lists.
using LetterVisitor = std::function<bool(LetterPlace, std::optional<kafka::RecordCopy>)>;

}  // namespace shoal::control
