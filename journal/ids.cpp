#include "journal/ids.hpp"

#include <string>

#include "journal/crc32c.hpp"

namespace shoal::journal {

TypeNumber type_number(std::string_view type_name) { return TypeNumber(crc32c(type_name)); }

std::uint32_t source_number(std::string_view topic, std::string_view offsets_name) {
  if (offsets_name.empty()) return crc32c(topic);
  return crc32c(std::string(topic).append("#").append(offsets_name));
}

}  // namespace shoal::journal
