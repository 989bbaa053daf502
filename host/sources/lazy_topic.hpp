#pragma once
// LazyTopic creates a dead-letter topic when the first record is emitted to the topic, and again if the topic
// has been deleted. Meanwhile the records wait in the producer, or are retried by their shard.
//
// The class does no I/O itself: the caller passes the record counts, and a function that makes the request to
// Kafka. One thread owns and uses the object.

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "shoal/base/result.hpp"

namespace shoal::sources {

// The record counts of one output topic since the host started, summed over all lanes.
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

  // Creates the topic if records are waiting for it. Returns the reason for a failure, with advice for the
  // operator, or otherwise an empty string.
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
  std::uint64_t failed_ = 0;  // the value of `totals.failed` at the last poll
  bool exists_ = false;
};

}  // namespace shoal::sources
