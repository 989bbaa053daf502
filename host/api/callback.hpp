#pragma once
// A Callback delivers a result that the host computes asynchronously.

#include <functional>

#include "shoal/base/result.hpp"

namespace shoal::management {

// A callback is invoked exactly once, from any thread, possibly before the function that received the
// callback has returned. A callback never blocks and never throws.
template <class T>
using Callback = std::function<void(Result<T>)>;

// An operation of the host that an HTTP handler calls. It is called concurrently, on the threads of both HTTP
// ports and on that of MemberCalls. It never waits for a lane, and fails with `overloaded` when its queues
// are full. A result that arrives after the caller's timeout, or after the server has stopped, is ignored.
template <class Out, class... In>
using Async = std::function<void(In..., Callback<Out>)>;

}  // namespace shoal::management
