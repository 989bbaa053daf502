#pragma once
// FeedAcknowledgements passes delivery results from the producer's thread to the thread that feeds a CSV file
// into Kafka: how many records were acknowledged, and which record failed first.

#include <atomic>
#include <cstdint>
#include <span>
#include <string_view>

#include "host/kafka/producer.hpp"

namespace shoal::kafka {

// The object keeps only counts, and must outlive the producer. The tag in a delivery report is the record's
// line number in the file.
class FeedAcknowledgements {
 public:
  FeedAcknowledgements();
  ~FeedAcknowledgements();
  FeedAcknowledgements(const FeedAcknowledgements&) = delete;
  FeedAcknowledgements& operator=(const FeedAcknowledgements&) = delete;

  // [the producer's thread]
  void take(std::span<const DeliveryReport> reports);

  std::uint64_t acknowledged() const { return acknowledged_.load(std::memory_order_acquire); }
  std::uint64_t failed() const { return failed_.load(std::memory_order_acquire); }
  // Requires: failed() > 0.
  std::uint64_t first_failed_line() const { return first_failed_line_; }
  std::string_view first_failure() const { return first_failure_; }

  // Returns a file descriptor for poll(2), which is readable from a call of take() until the next settle().
  int descriptor() const { return descriptor_; }
  void settle() const;

 private:
  int descriptor_ = -1;
  std::atomic<std::uint64_t> acknowledged_{0};
  std::atomic<std::uint64_t> failed_{0};
  // These two members are written only before failed_ first becomes non-zero.
  std::uint64_t first_failed_line_ = 0;
  std::string_view first_failure_;
};

}  // namespace shoal::kafka
