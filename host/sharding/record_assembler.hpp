#pragma once
// RecordAssembler rebuilds the coordinator's records from the journal records in which CoordinatorLog stores
// them. A crash may leave a checkpoint or a multi-piece record incomplete. Incomplete data was never
// committed, and is skipped.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "journal/record_codec.hpp"

namespace shoal::host_sharding {

class RecordAssembler {
 public:
  // Adds the next journal records. Fails if one of them cannot be decoded.
  Result<void> add(std::string_view bytes);
  // Returns the coordinator's records from the last complete checkpoint on.
  std::vector<std::string> finish() { return std::exchange(records_, {}); }

 private:
  void take(const journal::RecordBody& body);
  void take_piece(const journal::StoredState& piece, std::vector<std::string>& records);

  journal::RecordDecoder decoder_;
  std::vector<std::string> records_;
  std::vector<std::string> checkpoint_;  // the records of a checkpoint whose end has not been read yet
  std::string pieces_;                   // the pieces of the current record that have been read so far
};

}  // namespace shoal::host_sharding
