#pragma once
// StateRecorder: the recorder for durability `state`. It saves the state after each turn. Many turns share
// one record, which has the last state of each entity. An unchanged state is not written.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/durable/next_record.hpp"
#include "host/lanes/durable/recorder.hpp"

namespace shoal::lanes {

// The hash detects whether a turn has changed a saved state. It includes the version, because the same bytes
// may have another meaning in another version.
std::uint64_t state_hash(std::string_view state, std::uint32_t version);

class StateRecorder final : public Recorder {
 public:
  // `next` outlives this.
  explicit StateRecorder(NextRecord& next) : next_(next) {}

  Outcome record(Turn& turn, std::string_view id, const void* slot, DurableState& state) override;
  void append_staged() override;
  std::optional<journal::StoredState> staged_state(const DurableState& state) const override;
  void drop_staged_states() override;

 private:
  struct StagedState {
    std::string id;
    std::uint64_t revision = 0;
    std::size_t at = 0;  // in `bytes_`
    std::size_t size = 0;
    std::uint32_t version = 0;
  };

  bool is_staged(const DurableState& state) const { return state.staged > staged_from_; }
  void append_before(std::size_t at);
  void stage(std::string_view id, DurableState& state, std::size_t size, std::uint32_t version);

  NextRecord& next_;
  std::uint64_t staged_from_ = 0;  // the number of states in earlier records
  std::vector<StagedState> staged_;
  std::vector<std::uint8_t> bytes_;
  // These two are reused for each record.
  std::vector<std::uint8_t> carried_over_;
  std::vector<journal::StoredState> views_;
};

}  // namespace shoal::lanes
