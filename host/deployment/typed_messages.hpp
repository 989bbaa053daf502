#pragma once
// These functions compare the messages that modules send with typed calls with those that their receivers
// declare. They do no I/O.

#include <string>
#include <vector>

#include "host/deployment/differences.hpp"
#include "host/modules/stored_shapes.hpp"

namespace shoal::deployment {

// A generation that may send and receive. The referenced objects must outlive it.
struct Correspondent {
  std::string module;
  const Signature* signature = nullptr;
  const modules::StoredShapes* declared = nullptr;  // read from the signature
};

struct MessageMismatch {
  const Correspondent* sender = nullptr;
  const Correspondent* receiver = nullptr;  // null if none provides the type
  std::string type;
  std::string text;  // without the remedy
};

// Returns at most one mismatch for each sender, message and receiver. Structs are compared only if the
// receiver describes them. They may differ as far as the decoder accepts that, unless a field seems renamed.
std::vector<MessageMismatch> message_mismatches(const std::vector<Correspondent>& all);

}  // namespace shoal::deployment
