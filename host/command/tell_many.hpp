#pragma once
// tell_many sends one message to many entities, for `shoal tell` with --where, --all or --ids. [main]

#include <cstddef>
#include <string>
#include <vector>

#include "host/api/entities.hpp"
#include "host/command/client.hpp"
#include "host/command/command.hpp"

namespace shoal::command {

struct Recipients {
  bool are_many() const { return is_all || !conditions.empty() || !file.empty(); }

  std::vector<std::string> conditions;
  bool is_all = false;
  std::string file;  // "-" is stdin
  std::size_t concurrency = 64;
  bool is_confirmed = false;
};

// Finds all ids before it sends anything, so that neither a bad line nor the message's own effects change who
// gets it. All tells have the same idempotency key, which makes retries and repeated commands safe.
Exit tell_many(Client client, const management::TellRequest& message, const Recipients& recipients);

}  // namespace shoal::command
