#pragma once
// A section that exceeds the transport's limit, because it holds a large Kafka record, is sent in pieces (see
// WIRE.md). These classes do no I/O.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/remote/homes.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

// The unsent part of a large section. [lane]
class SectionPieces {
 public:
  bool empty() const { return section_.empty(); }
  // Copies the section. Requires: `empty()`.
  void assign(std::string_view section) { section_ = section; }
  // Sends pieces until the link refuses one. Returns whether all have been sent.
  bool send(HostLink& link, std::uint16_t lane);

 private:
  std::string section_;
  std::size_t sent_bytes_ = 0;
};

// Reassembles sections. It holds at most one for each lane of another host. One thread uses it.
class SectionJoiner {
 public:
  static bool is_piece(std::string_view message);
  // Returns the section if this is its last piece, and otherwise an empty string. Fails with invalid_argument
  // if the piece is malformed or out of order. Requires: `is_piece(message)`.
  Result<std::string> add(HostIndex from, std::string_view message);

 private:
  std::map<std::pair<HostIndex, std::uint16_t>, std::string> partial_;
};

}  // namespace shoal::engine
