#pragma once
// InputTime finds a time before which all records of a Kafka partition have been consumed. It notes where the
// partition ended at some time, and waits until the consumer gets there. The result therefore advances even
// if the consumer never catches up, and does not depend on the records' timestamps, which producers choose.
//
// The class is not thread-safe.

#include <cstdint>

#include "shoal/base/ids.hpp"

namespace shoal::engine {

class InputTime {
 public:
  // The partition had no records from `end` on at the Unix time `at_ms`.
  struct Probe {
    std::int64_t at_ms = 0;
    Offset end{0};
  };

  void probed(const Probe& probe) { latest_ = probe; }
  // Returns that Unix time, or 0 if there is none. `consumed` is the first offset that is still to be
  // consumed.
  std::int64_t advance_ms(Offset consumed) {
    if (consumed >= awaited_.end) reached_ = awaited_;
    // The end falls if the topic is recreated.
    if (consumed >= awaited_.end || latest_.end < awaited_.end) awaited_ = latest_;
    if (consumed >= awaited_.end) reached_ = awaited_;
    return consumed >= reached_.end ? reached_.at_ms : 0;  // the partition may have been rewound
  }

 private:
  Probe latest_;
  Probe awaited_;
  Probe reached_;
};

}  // namespace shoal::engine
