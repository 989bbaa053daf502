#pragma once
// A Callback delivers a result that the host computes asynchronously.

#include <functional>

#include "shoal/base/result.hpp"

namespace shoal::management {

// A callback is invoked exactly once, from any thread, possibly before the function that received the
// callback has returned. A callback never blocks and never throws.
template <class T>
using Callback = std::function<void(Result<T>)>;

}  // namespace shoal::management
