// A token file, and an Authorization header.
#include <string>

#include "host/http/token_file.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  using namespace management;
  require(TokenFile("tokens").authenticate(input) == nullptr, "without tokens, no header is accepted");
  const std::string masked = mask_tokens(std::string(input));
  require(mask_tokens(masked) == masked, "masking leaves nothing to mask");
  const auto entries = parse_tokens(input, "tokens");
  if (!entries) return require(entries.error().message.starts_with("tokens:"), "an error names the line");
  for (const TokenEntry& entry : entries.value()) {
    require(entry.hash.size() == 64 && !entry.caller.grants.empty(), "an entry has a hash and a right");
    for (const Grant& grant : entry.caller.grants) {
      require(Grant::parse(grant.text()).value() == grant, "a right survives a round trip");
      require(entry.caller.has(grant), "a caller has what was granted");
    }
  }
}

}  // namespace shoal::fuzz
