// A message of the cluster as it comes off the wire: it has one form, and is as long as it is said to be.
#include "cluster/membership/wire.hpp"
#include "wire_laws.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  std::ignore = check_reads_back(input, cluster::decode, [](const cluster::Message& message) {
    std::string bytes;
    cluster::encode(message, bytes);
    require(cluster::wire_bytes(message) == bytes.size(), "a message is as long as it is said to be");
    return bytes;
  });
}

}  // namespace shoal::fuzz
