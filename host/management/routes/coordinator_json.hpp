#pragma once
// The coordinator's replies as the documents of strategies.md. Pure.

#include <cstddef>
#include <string>

#include "cluster/sharding/protocol/request.hpp"

namespace shoal::management {

// Of one plan, so that the largest one can go from host to host. Later moves have no reason.
inline constexpr std::size_t plan_reasons_bytes_max = 1024 * 1024;

std::string reply_json(const sharding::Reply& reply);

}  // namespace shoal::management
