#pragma once
// A batch handler takes many inputs of one message in one call (docs/guide/batches.md):
//
//   static void on(shoal::Batch<Row> batch) {
//     for (auto& [ctx, row] : batch) …
//   }
//
// Declare the message with `.on` as usual. The handler is static, because a batch has inputs for many
// entities. Those of one entity are in order. It makes its type blocking, and several threads may run it at
// once. If it throws Retry, all inputs come again later. After any other exception, each comes again alone,
// and becomes a dead letter if it fails then. In both cases, all effects of the call are discarded.

#include <span>

#include "shoal/context.hpp"

namespace shoal {

template <class Message>
struct BatchItem {
  // The input's own context. It can reply, emit, tell, forward, read and make a dead letter. Other effects
  // throw EffectError.
  Context ctx;
  Message message;
};

// Never empty, and valid during the call. A `Batch<std::optional<Message>>` also gets the records with a null
// value, as std::nullopt.
template <class Message>
using Batch = std::span<BatchItem<Message>>;

// A batch starts when it is full, or when its first input has waited for `wait`.
struct BatchOptions {
  unsigned size = 500;   // 1 to 10,000 inputs
  Milliseconds wait{5};  // at most one second
};

}  // namespace shoal
