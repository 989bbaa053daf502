// The names of blockages, as an operator passes them to `shoal skip`.
#include "host/engine/counters/blockage.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  for (const char* start : {"", "turn:", "emits:1:"}) {
    if (const auto name = engine::parse_blockage_name(start + std::string(input)))
      require(engine::parse_blockage_name(text_of(*name)) == name, "a name survives its text form");
  }
}

}  // namespace shoal::fuzz
