#pragma once
// Problems collects configuration errors into one Error, with a line for each problem, in the same form as
// the configuration loader uses.

#include <algorithm>
#include <string>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::process {

class Problems {
 public:
  // Ignores duplicates, because several components may find the same problem.
  void add(std::string text) {
    if (std::ranges::find(texts_, text) == texts_.end()) texts_.push_back(std::move(text));
  }
  template <class T>
  void add(const Result<T>& checked) {
    if (!checked) add(checked.error().message);
  }

  // Fails with bad_config if any problem was added.
  Result<void> result() const {
    if (texts_.empty()) return success();
    std::string lines;
    for (const std::string& text : texts_) lines += (lines.empty() ? "" : "\n") + text;
    return error(ErrorCode::bad_config, std::move(lines));
  }

 private:
  std::vector<std::string> texts_;
};

}  // namespace shoal::process
