#include "host/engine/replicas/replica_table.hpp"

#include <algorithm>
#include <iterator>

namespace shoal::engine {

// Calls `each(digit, items)` for each run of items with the same digit. Requires: they are ordered by hash.
template <class Item, class Each>
void ReplicaTable::split(std::span<Item> items, unsigned depth, const Each& each) {
  while (!items.empty()) {
    const std::size_t digit = digit_of(items.front().hash, depth);
    std::size_t count = 1;
    while (count < items.size() && digit_of(items[count].hash, depth) == digit) ++count;
    each(digit, items.first(count));
    items = items.subspan(count);
  }
}

ReplicaTable::SharedNode ReplicaTable::build(std::span<Cell> cells, unsigned depth) {
  if (cells.empty()) return nullptr;
  if (cells.size() <= leaf_cells_max || depth == depth_max) {
    return std::make_shared<const Leaf>(
        Leaf{{false}, {std::make_move_iterator(cells.begin()), std::make_move_iterator(cells.end())}});
  }
  const auto branch = std::make_shared<Branch>(Branch{{true}});
  split(cells, depth,
        [&](std::size_t digit, std::span<Cell> part) { branch->children[digit] = build(part, depth + 1); });
  return branch;
}

ReplicaTable ReplicaTable::with(std::vector<Update> updates) const {
  std::ranges::stable_sort(updates, {}, &Update::hash);
  ReplicaTable next = *this;
  next.root_ = next.apply(root_, updates, 0);
  return next;
}

// Returns `node` itself if the updates change nothing in it.
ReplicaTable::SharedNode ReplicaTable::apply(const SharedNode& node, std::span<Update> updates,
                                             unsigned depth) {
  if (node != nullptr && node->is_branch) {
    const auto& former = static_cast<const Branch&>(*node);
    const auto branch = std::make_shared<Branch>(former);
    split(updates, depth, [&](std::size_t digit, std::span<Update> part) {
      branch->children[digit] = apply(former.children[digit], part, depth + 1);
    });
    if (branch->children == former.children) return node;
    return std::ranges::count(branch->children, SharedNode()) == std::ssize(branch->children) ? nullptr
                                                                                              : branch;
  }
  std::vector<Cell> cells;
  if (node != nullptr) cells = static_cast<const Leaf&>(*node).cells;
  bool has_changed = false;
  for (Update& update : updates) has_changed |= merge(cells, update);
  return has_changed ? build(cells, depth) : node;
}

// Returns whether the cells have changed.
bool ReplicaTable::merge(std::vector<Cell>& cells, Update& update) {
  auto at = std::ranges::lower_bound(cells, update.hash, {}, &Cell::hash);
  while (at != cells.end() && at->hash == update.hash && at->entry->id != update.entry->id) ++at;
  if (at != cells.end() && at->hash == update.hash) {
    if (!update.erases && at->entry->json == update.entry->json) return false;
    --size_;
    bytes_ -= at->entry->id.size() + at->entry->json.size();
    at = cells.erase(at);
  } else if (update.erases) {
    return false;
  }
  if (update.erases) return true;
  ++size_;
  bytes_ += update.entry->id.size() + update.entry->json.size();
  cells.insert(at, {update.hash, std::move(update.entry)});
  return true;
}

void ReplicaTable::collect(const Node* node, std::vector<const Cell*>& cells) {
  if (node == nullptr) return;
  if (node->is_branch) {
    for (const SharedNode& child : static_cast<const Branch*>(node)->children) collect(child.get(), cells);
  } else {
    for (const Cell& cell : static_cast<const Leaf*>(node)->cells) cells.push_back(&cell);
  }
}

void ReplicaTable::compare(const Node* former, const Node* node, const Visit& visit) {
  if (former == node) return;
  if (former != nullptr && node != nullptr && former->is_branch && node->is_branch) {
    const auto& children = static_cast<const Branch*>(node)->children;
    for (std::size_t digit = 0; digit < children.size(); ++digit)
      compare(static_cast<const Branch*>(former)->children[digit].get(), children[digit].get(), visit);
    return;
  }
  // At least one side is a leaf or empty, so searching it is cheap.
  std::vector<const Cell*> before;
  std::vector<const Cell*> now;
  collect(former, before);
  collect(node, now);
  for (const Cell* cell : now) {
    const auto same = std::ranges::find_if(before, [cell](const Cell* one) {
      return one->hash == cell->hash && one->entry->id == cell->entry->id;
    });
    if (same == before.end() || (*same)->entry != cell->entry) visit(cell->entry);
    if (same != before.end()) before.erase(same);
  }
  for (const Cell* erased : before) visit(erased->entry);
}

}  // namespace shoal::engine
