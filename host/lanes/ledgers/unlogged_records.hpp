#pragma once
// UnloggedRecords: source records whose turns wrote nothing to the log. The next log record marks them as
// processed, because running them again after later changes could have an effect.
//
// Pure. Owned by the shard's journal and used only on its lane. Consecutive offsets form one run, and a later
// record's finished prefix subsumes earlier runs, so hours of records take only a few runs.

#include <cstddef>
#include <vector>

#include "journal/record.hpp"

namespace shoal::lanes {

inline constexpr std::size_t position_bytes_max = 64;  // in a log record

class UnloggedRecords {
 public:
  // Adds a record that has had its turn. Requires: `before` is 0.
  void add(const journal::SourcePosition& position);
  // Each run has the fingerprint of its last record.
  const std::vector<journal::SourcePosition>& runs() const { return runs_; }
  // An upper bound on their size in a log record. Many runs arise only from gaps in the offsets behind an
  // unfinished record.
  std::size_t bytes() const { return runs_.size() * position_bytes_max; }
  void clear() { runs_.clear(); }

 private:
  std::vector<journal::SourcePosition> runs_;
};

}  // namespace shoal::lanes
