// What a token file or command provides.
#include <algorithm>

#include "host/kafka/token_source.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto token = kafka::parse_token(input);
  if (!token) return;
  const std::string& value = token.value().value;
  require(!value.empty() && std::ranges::all_of(value, [](char c) { return c > ' ' && c < 0x7f; }),
          "a token is one printable word");
}

}  // namespace shoal::fuzz
