#pragma once
// An Observation is what one version of a module has done in one turn: the resulting state, and each effect.
// Observations are compared as bytes, and decoded into fields only where the bytes differ. Pure.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "shoal/abi/base.h"

namespace shoal::rehearsal {

struct Encoded {
  bool operator==(const Encoded&) const = default;

  std::string bytes;
  shoal_codec codec = SHOAL_CODEC_BYTES;
};

// An effect's parts by name. If the only part has an empty name, it is the whole effect.
using Effect = std::map<std::string, Encoded>;
// The effects of each name, such as "state" or "emit.alerts", in their order.
using Observation = std::map<std::string, std::vector<Effect>>;

// Marks bytes of an unknown encoding. They are decoded if they are an object or array in JSON or MessagePack.
inline constexpr shoal_codec unknown_codec = UINT32_MAX;

// Returns the value as JSON. A long value is truncated to a string.
std::string example_of(const Encoded& value);

struct FieldDifference {
  std::string field;
  std::string owner;  // the field around a member that one side lacks; otherwise equal to `field`
  // As from `example_of`; empty on the side that lacks the field.
  std::string left;
  std::string right;
};

// All elements of an array have the name `[]`. A map's keys look like fields, so after some dozen differing
// members of one field, all further ones have the name `*`.
class FieldComparer {
 public:
  // Returns the first difference in each field.
  std::vector<FieldDifference> compare(const Observation& left, const Observation& right);

 private:
  std::map<std::string, std::set<std::string>> members_;
};

}  // namespace shoal::rehearsal
