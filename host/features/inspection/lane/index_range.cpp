#include "host/features/inspection/lane/index_range.hpp"

#include <algorithm>

#include "host/engine/shard_tables/row_keys.hpp"

namespace shoal::engine {

namespace {

using management::Condition;

// A field that keeps changing leaves deleted entries until the store is compacted, and a read blocks the
// lane.
constexpr std::size_t deleted_entries_max = 10'000;

// All entries of an index have the same `journal::row_prefix_bytes`, so that reads of them are cached.
std::string index_prefix(std::string_view field) {
  std::string prefix = table_begin(RowTable::index_entries);
  append_big_endian(hash_of(field), prefix);
  return prefix;
}

void narrow_to(const Condition& condition, journal::RowScan& entries) {
  using enum Condition::Operator;
  if (condition.op == unequal) return;
  const std::string prefix = index_prefix(condition.field);
  const std::string value = prefix + management::sort_key(condition.key);
  const bool is_exact = value.size() == prefix.size() + condition.key.size();
  const std::string kind = prefix + condition.key.front();
  const bool has_start = condition.op != less && condition.op != at_most;
  const bool has_end = condition.op != greater && condition.op != at_least;
  entries.from = std::max(entries.from, !has_start                            ? kind
                                        : condition.op == greater && is_exact ? prefix_end(value)
                                                                              : value);
  entries.to =
      std::min(entries.to, condition.op == less && is_exact ? value : prefix_end(has_end ? value : kind));
}

}  // namespace

std::string index_entry_key(std::string_view field, std::string_view value,
                            const management::ListingPosition& entity) {
  std::string key = index_prefix(field).append(value);
  append_big_endian(static_cast<std::uint32_t>(entity.tag), key);
  return key.append(entity.id);
}

management::ListingCursor read_index_entry(std::string_view key) {
  key.remove_prefix(journal::row_prefix_bytes);
  const std::size_t size = management::sort_key_size(key);
  return {.position = {read_big_endian<std::uint32_t>(key.substr(size)),
                       std::string(key.substr(size + sizeof(std::uint32_t)))},
          .value = std::string(key.substr(0, size))};
}

std::optional<IndexRange> choose_index(const management::ListingQuery& query,
                                       std::span<const std::string> indexes, ShardId shard) {
  using enum Condition::Operator;
  using enum IndexRange::Order;
  const auto is_indexed = [&](const std::string& field) { return std::ranges::count(indexes, field) > 0; };
  const Condition* chosen = nullptr;
  for (const Condition& one : query.conditions) {
    const bool is_better = chosen == nullptr || (one.op == equal && chosen->op != equal);
    if (is_better && one.op != unequal && is_indexed(one.field)) chosen = &one;
  }
  const bool is_equality = chosen != nullptr && chosen->op == equal;
  const std::string& order = query.request.order;
  IndexRange range{order};
  if (is_equality ? chosen->field != order : !is_indexed(order)) {
    if (chosen == nullptr) return std::nullopt;
    range = {chosen->field, query.is_ordered() ? other_field : is_equality ? same : unstable};
  }
  journal::RowScan& entries = range.entries;
  entries.from = index_prefix(range.field);
  entries.to = entries.from + '\xff';
  entries.deleted_max = deleted_entries_max;
  for (const Condition& one : query.conditions) {
    if (one.field == range.field) narrow_to(one, entries);
  }
  entries.is_descending = range.order == same && query.request.is_descending;
  if (range.order != same ||
      (query.is_ordered() ? query.from.value.empty() : query.from.shard != shard.value))
    return range;
  const std::string start =
      index_entry_key(range.field, query.is_ordered() ? query.from.value : management::sort_key(chosen->key),
                      query.from.position);
  if (entries.is_descending) entries.to = std::min(entries.to, key_after(start));
  if (!entries.is_descending) entries.from = std::max(entries.from, start);
  return range;
}

}  // namespace shoal::engine
