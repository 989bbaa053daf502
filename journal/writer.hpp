#pragma once
// Writer: who writes a type's journal: a host, and the topics that feed the type there. Each journal says it,
// so that another service that has a type of the same name is told from a second host of this one.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::journal {

struct Writer {
  std::string host;
  std::vector<std::string> topics;  // empty: no source feeds the type
};

// The answer where both are fed, and by no topic in common.
enum class OtherTopics : std::uint8_t { refuse, accept };

// Of very many topics the first ones.
inline constexpr std::size_t writer_text_bytes_max = 4096;

// Writes one name a line, the host's first; nothing of none.
std::string text_of(const Writer& writer);
Writer writer_in(std::string_view text);

// refused: `earlier` has written the type's journal at `place`, and is of another service as far as its
// topics tell; the message names both hosts and `key`, which gives a host another place. Pure.
Result<void> check_writer(const std::string& type, const Writer& earlier, const Writer& own,
                          const std::string& place, const std::string& key);

}  // namespace shoal::journal
