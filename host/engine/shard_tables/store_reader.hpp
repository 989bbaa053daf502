#pragma once
// StoreReader makes a shard's blocking reads of the state store, for which the lane waits.
//
// A failed read returns nothing, which must never pass for a missing row. The failure is therefore sticky:
// the store drops the shard, and until that is rebuilt from its log, it records no turn and writes no
// checkpoint.
//
// An instance is owned by the shard's journal. [lane]

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/counters/turn_watch.hpp"
#include "journal/lane_store.hpp"

namespace shoal::engine {

// Why a turn of such a shard is retried.
inline constexpr std::string_view why_store_failed =
    "the shard's state store has failed, and is being rebuilt from the log";

class StoreReader {
 public:
  // Called when the store has opened the shard. `store` and `watch` must outlive this object.
  void open(journal::LaneStore& store, const journal::StoreShard& of, TurnWatch& watch) {
    *this = {};
    store_ = &store;
    of_ = of;
    watch_ = &watch;
  }
  bool has_failed() const { return has_failed_; }
  // Unlike `has_failed`, this also notices a failure that another thread has found. Only if it returns true
  // have that thread's earlier reads seen all of the shard's data.
  bool is_intact() const { return !has_failed_ && (store_ == nullptr || !store_->has_failed(of_)); }

  // The following functions require `open`.
  // Has the store drop the shard.
  void fail(std::string why);
  std::optional<std::string> row(std::string_view key);
  journal::ScannedRows scan(const journal::RowScan& scan);
  std::optional<journal::ReadState> state(std::string_view id);
  // Does not wait for the disk. Returns false only if the entity has no stored state.
  bool may_have(std::string_view id) const;
  // The ids and sizes of a few stored states, which the hash of the ids chooses.
  using Sample = std::vector<std::pair<std::string, std::size_t>>;
  Sample sample(std::size_t count);

 private:
  template <class Value, class Read>
  Value read(const Read& call);

  journal::LaneStore* store_ = nullptr;
  journal::StoreShard of_;
  TurnWatch* watch_ = nullptr;
  bool has_failed_ = false;
};

}  // namespace shoal::engine
