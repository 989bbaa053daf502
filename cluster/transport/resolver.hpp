#pragma once
// Resolver turns host names into IP addresses without blocking its caller. It keeps the last successful
// answer for each name, so that known nodes stay reachable while the name server is down. [any-thread]
//
// Each lookup has its own thread, so a name that hangs delays no other name. The threads are detached,
// because getaddrinfo cannot be cancelled and must not delay a shutdown.
//
// Bounds: beyond `lookups_max` running lookups, a name waits for a later call. Beyond `names_max` names, the
// one with the oldest lookup is forgotten.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::transport {

// Returns the IP addresses of a host name. It may block, and may outlive the Resolver.
using LookUp = std::function<Result<std::vector<std::string>>(const std::string& host)>;
// Asks the system's resolver. IPv4 addresses come first, each family is in ascending order, and IPv6
// addresses are in brackets.
Result<std::vector<std::string>> look_up_host(const std::string& host);

struct Resolution {
  std::vector<std::string> addresses{};  // IP:PORT, from the last successful lookup
  bool is_pending = false;               // a lookup has just begun, and its answer is worth waiting for
  std::string issue{};                   // why `addresses` is empty or may be outdated
};

class Resolver {
 public:
  static constexpr std::size_t lookups_max = 64;
  static constexpr std::size_t names_max = 8'192;
  static constexpr std::int64_t refresh_ms = 1'000;     // the minimum interval between lookups of a name
  static constexpr std::int64_t refresh_wait_ms = 100;  // how long a repeated lookup is pending
  static constexpr std::int64_t timeout_ms = 2'000;     // a slower lookup is reported

  explicit Resolver(LookUp look_up);

  // Returns what is known about HOST:PORT, and starts a lookup if one is due. An address without a host name
  // resolves to itself.
  Resolution resolve(const std::string& address, std::int64_t now_ms);

 private:
  struct State;
  std::shared_ptr<State> state_;  // shared with the threads
};

}  // namespace shoal::transport
