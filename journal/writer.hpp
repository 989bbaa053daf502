#pragma once
// Writer: the host that writes a type's journal, and the topics that feed the type there. The journal records
// it, to distinguish a second host of the same service from another service with a type of the same name.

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

// What to do if both writers have source topics, but none in common.
enum class OtherTopics : std::uint8_t { refuse, accept };

// A longer list of topics is truncated.
inline constexpr std::size_t writer_text_bytes_max = 4096;

// Writes one name per line, starting with the host's. An empty writer gives an empty text.
std::string text_of(const Writer& writer);
Writer writer_in(std::string_view text);

// refused: judging by its topics, `earlier` is another service that has written the journal at `place`. The
// message names both hosts, and the configuration `key` that selects another location. Pure.
Result<void> check_writer(const std::string& type, const Writer& earlier, const Writer& own,
                          const std::string& place, const std::string& key);

}  // namespace shoal::journal
