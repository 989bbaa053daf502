#pragma once
// Step: one message of a pipeline and the turn that it causes. The steps of a pipeline form a tree, whose
// root is a record or a client's request. The module "stages" runs them.

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::sim::pipelines {

using StepNumber = std::uint64_t;  // from 1

// No run lasts so long.
inline constexpr std::int64_t unlimited_ms = 3'600'000;

struct Step {
  // `reply` is the `on_reply` of an ask, and a child of the step that has asked.
  enum class Cause : std::uint8_t { record, request, tell, ask, forward, reply };
  enum class Ending : std::uint8_t { reply, defer, forward, mute, read, fail, refuse };

  bool is_durable() const { return !entity.starts_with("script/"); }

  std::string entity;  // TYPE/ID
  Cause cause = Cause::record;
  StepNumber parent = 0;
  Ending ending = Ending::reply;
  bool stashes = false;
  std::uint32_t padding_kib = 0;           // of a tell
  bool has_key = false;                    // of a request
  bool wants_receipt = false;              // of a request: it is a tell
  StepNumber rival = 0;                    // of a request: an earlier one with the same key
  StepNumber ask = 0;                      // of a reply
  std::uint32_t parallelism = 0;           // of a reply: its ask is ordered, unless this is 0
  std::int64_t timeout_ms = unlimited_ms;  // of an ask or a request
  std::vector<StepNumber> children{};      // a forward is the last
  std::string body{};
  std::int64_t retry_for_ms = 0;  // of an ask; unless this is 0, `timeout_ms` is that of each attempt
  bool is_down = false;           // of such an ask: its receiver refuses all attempts
};

}  // namespace shoal::sim::pipelines
