// The stored shapes of two modules, separated by a newline.
#include "host/deployment/stored_shapes.hpp"

#include "wire_laws.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto before = deployment::read_stored_shapes(input.substr(0, input.find('\n')));
  const auto after = deployment::read_stored_shapes(input.substr(input.find('\n') + 1));
  if (!before || !after) return;
  for (const auto& collection : before->collections) {
    const bool is_missing =
        !collection.name.empty() && after->find(collection.type, collection.name) == nullptr;
    const bool is_readable = misread_data(*before, *after, collection.type).empty();
    require(!is_missing || !is_readable, "a removed collection is reported");
  }
}

}  // namespace shoal::fuzz
