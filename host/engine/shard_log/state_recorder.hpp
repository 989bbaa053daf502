#pragma once
// StateRecorder writes the log records for entity types with durability `state`, whose log stores states
// rather than events. It serializes the entity's state after each turn (the handling of one message) and
// stages the state, that is, buffers it in memory. Many turns share one log record, which contains the latest
// state of each entity. An unchanged state is not written.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/counters/save_meter.hpp"
#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/recorder.hpp"

namespace shoal::engine {

// Returns the hash that is used to detect whether a turn has changed an entity's serialized state. The hash
// covers the state's format version, because the same bytes may mean something else in another version.
std::uint64_t state_hash(std::string_view state, std::uint32_t version);

class StateRecorder final : public Recorder {
 public:
  // Which states `staged_state` can return. Any other state has to be read from the log after a failed turn.
  enum class Keeps : std::uint8_t {
    staged_states,
    last_state,  // also the state that was appended or loaded last; for a shard with a single entity
  };

  // `next` and `meter` must outlive this object. `meter` may be null.
  explicit StateRecorder(NextRecord& next, Keeps keeps = Keeps::staged_states, SaveMeter* meter = nullptr)
      : next_(next), keeps_(keeps), meter_(meter) {}

  Outcome record(Turn& turn, std::string_view id, const void* slot, DurableState& state) override;
  void note_initial_state(const Turn& turn, const void* slot, DurableState& state) override;
  void append_staged() override;
  void keep_state(const journal::StoredState& state) override;
  std::optional<journal::StoredState> staged_state(const DurableState& state) const override;
  void drop_states_of(std::string_view id) override;
  void drop_staged_states() override;

 private:
  struct StagedState {
    std::string id;
    std::uint64_t revision = 0;
    std::size_t at = 0;  // the offset of the serialized state in `bytes_`
    std::size_t size = 0;
    std::uint32_t version = 0;
  };

  bool is_staged(const DurableState& state) const { return state.staged > staged_from_; }
  void append_before(std::size_t at);
  void stage(std::string_view id, DurableState& state, std::size_t size, std::uint32_t version);

  NextRecord& next_;
  const Keeps keeps_;
  SaveMeter* const meter_;
  std::string last_state_;
  std::optional<std::uint32_t> last_version_;  // nullopt until `last_state_` is set
  std::uint64_t staged_from_ = 0;              // how many states were staged for earlier log records
  std::vector<StagedState> staged_;
  // For each erased entity, the size of `staged_` at its erasure. Its states below that index are not
  // written.
  std::map<std::string, std::size_t> erased_below_;
  std::vector<std::uint8_t> bytes_;
  // These two buffers are reused for each log record.
  std::vector<std::uint8_t> carried_over_;
  std::vector<journal::StoredState> views_;
};

}  // namespace shoal::engine
