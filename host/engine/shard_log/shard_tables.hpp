#pragma once
// ShardTables holds everything that a durable shard keeps in its log besides the states of its entities.
// `for_each` is the only list of these tables, so none can be left out of a checkpoint, an erasure or the
// shard's memory estimate. README.md says how to add a table.
//
// An instance is owned by the shard's journal, and cannot be moved. [lane]

#include <array>
#include <concepts>
#include <cstddef>
#include <span>
#include <string_view>

#include "host/engine/shard_log/annotation_log.hpp"
#include "host/engine/shard_log/deliveries.hpp"
#include "host/engine/shard_log/remembered_log.hpp"
#include "host/engine/shard_log/shard_requests.hpp"
#include "host/engine/shard_log/shard_watermarks.hpp"
#include "host/engine/shard_tables/reminders.hpp"

namespace shoal::engine {

// `write_checkpoint` appends the table's next part, and returns true when the table is complete. It is called
// again while a later table is incomplete, and must then append nothing. An item may change before or after
// its part is written: that turn's record follows the checkpoint's start, so a recovery reads it either way.
//
// A table whose items belong to entities also has `has(id)` and `erase(id)`. A table that can be large also
// has `bytes()`, and `drop_some()` if freeing it at once would stall the lane.
template <class Table>
concept LoggedTable = requires(Table& table, const CheckpointWriter& writer) {
                        table.clear();
                        table.begin_checkpoint(writer);
                        { table.write_checkpoint(writer) } -> std::same_as<bool>;
                      };

class ShardTables {
 public:
  // Whatever the options refer to must outlive the tables.
  struct Options {
    LogAppender& log;
    const LogOwnership& ownership;
    LastChanges* last_changes = nullptr;  // null unless the type's entities expire
    std::string_view type{};
    const SinkNames* outputs = nullptr;
    TransactionalEmits::Shared* transactions = nullptr;  // null unless the type has exactly-once output
    TellTimes tell_times{};
    RequestWindow::Options requests{};
    RowBudget* row_budget = nullptr;  // null for no limit
  };

  explicit ShardTables(const Options& options);

  // Each of these functions applies to all tables that have it.
  void clear();
  void begin_checkpoint(const CheckpointWriter& writer);
  // Stops at the first table that is incomplete.
  bool write_checkpoint(const CheckpointWriter& writer);
  bool has(std::string_view id);
  void erase(std::string_view id);
  std::size_t bytes() const;
  // Frees some memory, and returns true when all is freed. Requires: the log is closed.
  bool drop_some();
  // Gives the rows the horizon that the log has reached. See ../shard_tables/rows.md.
  void update_horizon();

  // --- For the tables that are evicted to the state store: rows, reminders and keys
  std::array<RowWriteBack*, 3> write_backs() {
    return {&rows.write_back(), &reminders.write_back(), &keys.write_back()};
  }
  // See RowWriteBack.
  bool has_holes();
  void resume_stored(std::span<const journal::RowCount> counts);
  std::size_t row_bytes() const { return rows.bytes() + reminders.bytes() + keys.bytes(); }

  LastChanges* const last_changes;
  StoreReader store;
  Positions positions;
  PendingEmits emits;
  TransactionalEmits transactions;
  ShardTells tells;
  OpenAsks asks;
  StoredKeys keys;
  ShardRequests requests;
  Reminders reminders;
  Rows rows;
  RememberedLog remembered;
  ShardWatermarks watermarks;
  AnnotationLog annotated;
  Deliveries deliveries;

 private:
  // The order is that of a checkpoint. `Self` may be const.
  template <class Self, class Visit>
  static void for_each(Self& self, const Visit& visit) {
    visit(self.transactions);
    visit(self.watermarks);
    visit(self.annotated);
    if (self.last_changes != nullptr) visit(*self.last_changes);
    visit(self.requests.letters());
    visit(self.remembered);
    visit(self.reminders);
    visit(self.rows);
    visit(self.keys);
    visit(self.requests);
    visit(self.deliveries);  // must be last, because it is written in the step that ends the checkpoint
  }
};

}  // namespace shoal::engine
