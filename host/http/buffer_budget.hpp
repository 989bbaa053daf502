#pragma once
// BufferBudget accounts for the request and response bodies that one server has in transit, so that neither
// all clients together nor the holders of one token can take too much. [any-thread]

#include <atomic>
#include <cstddef>
#include <map>
#include <mutex>
#include <string>

namespace shoal::management {

// `token` is the name of a token, or empty for a client that has none. Such clients have no limit of their
// own.
class BufferBudget {
 public:
  // Whether `bytes` more stay within `bytes_max`. A token may hold three times as much as is still free, so
  // one token gets up to 3/4 of the budget (Choudhury and Hahne's dynamic threshold, 1998).
  bool admits(const std::string& token, std::size_t bytes, std::size_t bytes_max) const;

  // A response cannot be refused, so `add` may exceed the budget.
  void add(const std::string& token, std::size_t bytes);
  void remove(const std::string& token, std::size_t bytes);

 private:
  std::atomic<std::size_t> bytes_{0};
  mutable std::mutex mutex_;
  std::map<std::string, std::size_t> bytes_by_token_;  // only those that hold some
};

}  // namespace shoal::management
