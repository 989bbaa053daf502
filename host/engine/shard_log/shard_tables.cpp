#include "host/engine/shard_log/shard_tables.hpp"

#include <algorithm>
#include <string>

namespace shoal::engine {

namespace {

// Either function suffices here, so that a table which lacks the other one does not compile.
template <class Table>
concept KeyedByEntity = requires(Table& table, std::string_view id) { table.has(id); } ||
                        requires(Table& table, std::string_view id) { table.erase(id); };
template <class Table>
concept Measured = requires(Table& table) { table.bytes(); };
template <class Table>
concept FreedInSteps = requires(Table& table) { table.drop_some(); };

}  // namespace

ShardTables::ShardTables(const Options& options)
    : last_changes(options.last_changes),
      positions(options.ownership),
      emits(options.type, options.log.shard().shard, options.outputs),
      transactions(options.log, emits, options.transactions),
      tells({std::string(options.type), options.log.shard().type, options.log.shard().shard,
             options.tell_times},
            positions.logged()),
      keys(options.requests, options.row_budget, store),
      requests(options.requests, journal::answer_bytes_max, &keys),
      reminders(options.row_budget, &store),
      rows(Rows::Options{options.row_budget, &store}),
      remembered(options.log),
      annotated(options.log),
      deliveries({.log = options.log,
                  .positions = positions,
                  .emits = emits,
                  .transactions = transactions,
                  .tells = tells,
                  .asks = asks}) {}

void ShardTables::clear() {
  for_each(*this, [](LoggedTable auto& table) { table.clear(); });
  store = {};
}

void ShardTables::begin_checkpoint(const CheckpointWriter& writer) {
  for_each(*this, [&](LoggedTable auto& table) { table.begin_checkpoint(writer); });
}

bool ShardTables::write_checkpoint(const CheckpointWriter& writer) {
  bool is_complete = !store.has_failed();
  for_each(*this,
           [&](LoggedTable auto& table) { is_complete = is_complete && table.write_checkpoint(writer); });
  return is_complete;
}

bool ShardTables::has(std::string_view id) {
  bool is_found = false;
  for_each(*this, [&]<class Table>(Table& table) {
    if constexpr (KeyedByEntity<Table>) is_found = is_found || table.has(id);
  });
  return is_found || keys.has_replies(id);
}

void ShardTables::erase(std::string_view id) {
  for_each(*this, [&]<class Table>(Table& table) {
    if constexpr (KeyedByEntity<Table>) table.erase(id);
  });
}

std::size_t ShardTables::bytes() const {
  std::size_t sum = 0;
  for_each(*this, [&]<class Table>(const Table& table) {
    if constexpr (Measured<Table>) sum += table.bytes();
  });
  return sum;
}

bool ShardTables::drop_some() {
  bool is_freed = true;
  for_each(*this, [&]<class Table>(Table& table) {
    if constexpr (FreedInSteps<Table>) is_freed = is_freed && table.drop_some();
  });
  return is_freed;
}

void ShardTables::update_horizon() {
  const Annotations& noted = annotated.annotations();
  rows.set_horizon({static_cast<std::uint32_t>(noted.value(Annotations::Kind::resets)),
                    watermarks.is_resetting()
                        ? static_cast<std::int64_t>(noted.value(Annotations::Kind::horizon))
                        : watermarks.logged().output_ms});
}

bool ShardTables::has_holes() { return std::ranges::any_of(write_backs(), &RowWriteBack::has_holes); }

void ShardTables::resume_stored(std::span<const journal::RowCount> counts) {
  rows.resume(counts);
  reminders.resume_stored(counts);
  keys.resume_stored(counts);
}

}  // namespace shoal::engine
