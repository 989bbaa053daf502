#pragma once
// Preparation has the settings by which a source derives a record's message from its bytes. RecordPreparer
// applies them.

#include <functional>
#include <map>
#include <string>

#include "host/lanes/messages/entity_ref.hpp"

namespace shoal::lanes {

struct Preparation {
  // False if the records run as they are.
  bool is_needed() const { return !format.empty(); }

  std::string format{};                                          // converts the values; may be empty
  std::map<std::string, MessageNumber, std::less<>> messages{};  // by the name of a record's type
};

}  // namespace shoal::lanes
