#pragma once
// A quantity is an integer key whose unit is one of time or of size. Users write it with that unit or a
// larger one, such as "20s" or "64MiB", and Config stores it in the key's unit.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/config/schema.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

bool is_quantity(const Key& key);

// Returns an integer key's range, such as "100ms to 1m" or "1 to 64 threads".
std::string range_of(const Key& key);

// The following functions require is_quantity(key).

// Returns "a duration" or "a size".
std::string_view quantity_name(const Key& key);

// Also checks the range. Only 0 needs no unit. The error is bad_config, and continues the key's name.
Result<std::uint64_t> read_quantity(const Key& key, std::string_view text);

// Returns the canonical form, which has the largest unit that divides the number.
std::string write_quantity(const Key& key, std::uint64_t number);

}  // namespace shoal::config
