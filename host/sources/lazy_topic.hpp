#pragma once
// LazyTopic: a dead-letter topic that is created when its first record is emitted, and again if it has been
// deleted. The records wait in the producer meanwhile, or are retried by their shard.
//
// Pure: the lanes' counters and the request to Kafka are arguments. Owned and used by one thread.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "shoal/base/result.hpp"

namespace shoal::sources {

// The records of one output since the host started, summed over all lanes.
struct OutputTotals {
  std::uint64_t emitted = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t failed = 0;
};

class LazyTopic {
 public:
  // Succeeds if the topic exists afterwards.
  using Create = std::function<Result<void>(const std::string& topic)>;

  explicit LazyTopic(std::string name) : name_(std::move(name)) {}

  // Creates the topic if records are waiting for it. Returns why that failed, with the operator's next step,
  // or an empty string.
  std::string poll(const OutputTotals& totals, const Create& create) {
    if (std::exchange(failed_, totals.failed) != totals.failed) exists_ = false;
    if (exists_ || totals.emitted == 0) return "";
    const Result<void> created = create(name_);
    exists_ = created.has_value();
    if (exists_) return "";
    return fmt::format(
        "dead-letter topic {} could not be created ({}): create it; its dead letters wait until then", name_,
        created.error().message);
  }

 private:
  std::string name_;
  std::uint64_t failed_ = 0;  // at the last poll
  bool exists_ = false;
};

}  // namespace shoal::sources
