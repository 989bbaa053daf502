// JSON messages, separated by NUL bytes, with and without the keys of the earlier ones.
#include <vector>

#include "short_cut_laws.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const FlatDecoder learning(true);
  const FlatDecoder general(false);
  while (!input.empty()) {
    const std::string_view first = input.substr(0, input.find('\0'));
    const std::vector<char> exact(first.begin(), first.end());
    const std::string_view text(exact.data(), exact.size());
    input.remove_prefix(first.size());
    take_byte(input);
    FlatSample value;
    FlatSample wanted;
    require(learning.outcome(text, value) == general.outcome(text, wanted), "known keys change no outcome");
    require(is_written_alike<json>(value) && is_written_alike<msgpack>(value),
            "flat structs are written alike");
  }
}

}  // namespace shoal::fuzz
