#pragma once
// Differences: how two generations of a module differ, and what a replacement would lose by that. Pure.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/deployment/deployment.hpp"

namespace shoal::deployment {

// What a generation offers.
struct Signature {
  struct Type {
    bool may_block = false;
    bool keeps_state = true;
    std::uint32_t state_version = 1;
    std::uint32_t state_version_min = 1;            // that it can write
    std::map<std::string, std::uint32_t> codecs{};  // by message
  };

  std::map<std::string, Type> types;
  bool has_strategies = false;
};

// Each text describes the first type that it applies to; it is empty where there is none.
struct Differences {
  static constexpr std::size_t messages_max = 256;  // in each list

  bool operator==(const Differences&) const = default;

  std::string incompatible;  // no allowance helps
  std::string one_way;
  std::string cannot_save;
  std::string dropped_type;
  std::vector<MessageName> dropped_messages;
  std::vector<MessageName> added_messages;
};

Differences compare(const Signature& old_one, const Signature& new_one);

// refused: the generations are incompatible, or that share has losses which are not allowed. It names all.
Result<void> check_losses(const Differences& differences, std::uint32_t share, Losses allowed);

}  // namespace shoal::deployment
