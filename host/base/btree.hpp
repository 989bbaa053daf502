#pragma once
// BTree is a B+ tree of small, trivially copyable items. It has no comparator: each call takes a *bound*, a
// predicate that is true for a prefix of the items in their order, and false for the rest.
//
// An inner node has a copy of each child's first item. A node's arrays grow and shrink in small steps, so
// nodes are never merged, and are freed when they are empty. Even searches are not thread safe. A pointer to
// an item is valid until the next change.

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

namespace shoal::engine {

template <class Item>
class BTree {
 public:
  BTree() = default;
  BTree(const BTree&) = delete;
  BTree& operator=(const BTree&) = delete;

  // Returns the last item within the bound, or null.
  template <class Bound>
  const Item* last_within(const Bound& bound) const {
    return point_at(bound) ? &finger_.leaf->items[finger_.count - 1] : nullptr;
  }
  // Returns the first item beyond the bound, or null.
  template <class Bound>
  const Item* first_beyond(const Bound& bound) const {
    return point_at(bound) ? finger_.beyond() : first();
  }
  const Item* first() const { return root_.items.empty() ? nullptr : &root_.items.front(); }
  // Calls `visit` for the items beyond the bound, in order, until it returns false. Returns false if it has.
  template <class Bound, class Visit>
  bool scan_beyond(const Bound& bound, const Visit& visit) const {
    return scan(root_, bound, visit);
  }

  // Inserts the item directly after the bound.
  template <class Bound>
  void insert(const Bound& bound, const Item& item) {
    if (point_at(bound) && finger_.leaf->items.size() < node_items_max)
      return insert_at(finger_.leaf->items, finger_.count++, item);
    change(root_, bound, [&item](Node& leaf, std::size_t count) { insert_at(leaf.items, count, item); });
    adjust_root();
  }
  // These two functions change the last item within the bound. Requires: there is one.
  template <class Bound>
  void replace(const Bound& bound, const Item& item) {
    if (point_at(bound) && finger_.count > 1) {
      finger_.leaf->items[finger_.count - 1] = item;
      return;
    }
    change(root_, bound, [&item](Node& leaf, std::size_t count) { leaf.items[count - 1] = item; });
    adjust_root();
  }
  template <class Bound>
  void erase(const Bound& bound) {
    if (point_at(bound) && finger_.count > 1) {
      --finger_.count;
      return erase_range(finger_.leaf->items, finger_.count, finger_.count + 1);
    }
    change(root_, bound, [](Node& leaf, std::size_t count) { erase_range(leaf.items, count - 1, count); });
    adjust_root();
  }

  // Removes the items that are beyond `from` and within `to`, in logarithmic time. They become garbage.
  template <class From, class To>
  void cut(const From& from, const To& to) {
    cut(root_, from, to);
    adjust_root();
  }
  bool has_garbage() const { return !garbage_.empty(); }
  // Passes about `count` items of the garbage to `drop`, and forgets them.
  template <class Drop>
  void drop_garbage(std::size_t count, const Drop& drop) {
    for (std::size_t dropped = 0; dropped < count && has_garbage();) {
      Node node = std::move(garbage_.back());
      garbage_.pop_back();
      if (node.is_leaf()) std::for_each(node.items.begin(), node.items.end(), drop);
      std::move(node.children.begin(), node.children.end(), std::back_inserter(garbage_));
      dropped += node.items.size();
    }
  }

 private:
  static constexpr std::size_t node_items_max = 64;
  static constexpr std::size_t growth_items = 8;

  struct Node {
    bool is_leaf() const { return children.empty(); }

    std::vector<Item> items;
    std::vector<Node> children;
  };

  // Where the last search has ended. The operations of a turn are mostly neighbours, and then need no
  // descent.
  struct Finger {
    const Item* beyond() const { return count < leaf->items.size() ? &leaf->items[count] : after_leaf; }

    Node* leaf = nullptr;
    std::size_t count = 0;  // of the leaf's items within the bound; at least 1
    const Item* after_leaf = nullptr;
  };

  // Moves the finger to the bound. Returns false if no item is within it.
  template <class Bound>
  bool point_at(const Bound& bound) const {
    if (finger_.leaf != nullptr && bound(finger_.leaf->items[finger_.count - 1])) {
      for (const std::size_t last = finger_.count + 1; finger_.count <= last; ++finger_.count) {
        const Item* const beyond = finger_.beyond();
        if (beyond == nullptr || !bound(*beyond)) return true;
        if (beyond == finger_.after_leaf) break;
      }
    }
    finger_ = {};
    const Item* after = nullptr;
    for (Node* node = &root_;;) {
      if (node->is_leaf()) prefetch(node->items);
      const std::size_t count = count_within(*node, bound);
      if (count == 0) return false;
      if (node->is_leaf()) {
        finger_ = {node, count, after};
        return true;
      }
      if (count < node->items.size()) after = &node->items[count];
      node = &node->children[count - 1];
    }
  }
  // A binary search would wait for each cache line in turn.
  static void prefetch(const std::vector<Item>& items) {
    constexpr std::size_t items_per_line = std::max<std::size_t>(64 / sizeof(Item), 1);
    for (std::size_t index = 0; index < items.size(); index += items_per_line)
      __builtin_prefetch(&items[index]);
  }

  template <class Element>
  static auto at(std::vector<Element>& all, std::size_t index) {
    return all.begin() + static_cast<std::ptrdiff_t>(index);
  }
  template <class Element>
  static void insert_at(std::vector<Element>& all, std::size_t index, Element element) {
    if (all.size() == all.capacity()) all.reserve(all.size() + growth_items);
    all.insert(at(all, index), std::move(element));
  }
  template <class Element>
  static void erase_range(std::vector<Element>& all, std::size_t first, std::size_t end) {
    all.erase(at(all, first), at(all, end));
    if (all.capacity() > all.size() + 2 * growth_items) all.shrink_to_fit();
  }
  template <class Element>
  static std::vector<Element> take_range(std::vector<Element>& all, std::size_t first, std::size_t end) {
    std::vector<Element> taken(std::make_move_iterator(at(all, first)),
                               std::make_move_iterator(at(all, end)));
    erase_range(all, first, end);
    return taken;
  }
  static Node take_range(Node& node, std::size_t first, std::size_t end) {
    Node taken{take_range(node.items, first, end), {}};
    if (!node.is_leaf()) taken.children = take_range(node.children, first, end);
    return taken;
  }

  template <class Bound>
  static std::size_t count_within(const Node& node, const Bound& bound) {
    return static_cast<std::size_t>(std::partition_point(node.items.begin(), node.items.end(), bound) -
                                    node.items.begin());
  }

  template <class Bound, class Visit>
  static bool scan(const Node& node, const Bound& bound, const Visit& visit) {
    std::size_t index = count_within(node, bound);
    if (!node.is_leaf() && index > 0) --index;
    for (; index < node.items.size(); ++index) {
      if (!(node.is_leaf() ? visit(node.items[index]) : scan(node.children[index], bound, visit)))
        return false;
    }
    return true;
  }

  template <class Bound, class Change>
  static void change(Node& node, const Bound& bound, const Change& change_leaf) {
    const std::size_t count = count_within(node, bound);
    if (node.is_leaf()) return change_leaf(node, count);
    const std::size_t index = std::max<std::size_t>(count, 1) - 1;
    change(node.children[index], bound, change_leaf);
    adjust_child(node, index);
  }

  // The children between the first and the last one that the range touches are entirely in the range.
  template <class From, class To>
  void cut(Node& node, const From& from, const To& to) {
    const std::size_t first = count_within(node, from);
    std::size_t end = count_within(node, to);
    const bool is_leaf = node.is_leaf();
    const bool spans_children = first < end;
    if (!is_leaf && end > 0) cut_child(node, --end, from, to);
    if (first < end) garbage_.push_back(take_range(node, first, end));
    if (!is_leaf && spans_children && first > 0) cut_child(node, first - 1, from, to);
  }
  template <class From, class To>
  void cut_child(Node& node, std::size_t index, const From& from, const To& to) {
    cut(node.children[index], from, to);
    adjust_child(node, index);
  }

  // Restores the invariants after a change in this child.
  static void adjust_child(Node& node, std::size_t index) {
    Node& child = node.children[index];
    if (child.items.empty()) {
      erase_range(node.items, index, index + 1);
      return erase_range(node.children, index, index + 1);
    }
    node.items[index] = child.items.front();
    if (child.items.size() <= node_items_max) return;
    Node right = take_range(child, child.items.size() / 2, child.items.size());
    insert_at(node.items, index + 1, right.items.front());
    insert_at(node.children, index + 1, std::move(right));
  }
  // Ends each change that may have touched more than the finger's leaf.
  void adjust_root() {
    finger_ = {};
    while (root_.children.size() == 1) {
      Node only = std::move(root_.children.front());
      root_ = std::move(only);
    }
    if (root_.items.size() <= node_items_max) return;
    Node full = std::exchange(root_, {});
    root_.items.push_back(full.items.front());
    root_.children.push_back(std::move(full));
    adjust_child(root_, 0);
  }

  mutable Node root_;  // a search only takes its address for the finger
  mutable Finger finger_;
  std::vector<Node> garbage_;
};

}  // namespace shoal::engine
