#pragma once
// BTree is a B+ tree of small, trivially copyable items. It has no comparator: each call takes a *bound*, a
// predicate that is true for a prefix of the items in their order, and false for the rest.
//
// An inner node has a copy of each child's first item. A node's arrays grow and shrink in small steps, so
// nodes are never merged, and are freed when they are empty. The class is not thread safe. A pointer to an
// item is valid until the next change.

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>
#include <vector>

namespace shoal::engine {

template <class Item>
class BTree {
 public:
  // Returns the last item within the bound, or null.
  template <class Bound>
  const Item* last_within(const Bound& bound) const {
    for (const Node* node = &root_;;) {
      const std::size_t count = count_within(*node, bound);
      if (count == 0) return nullptr;
      if (node->is_leaf()) return &node->items[count - 1];
      node = &node->children[count - 1];
    }
  }
  // Returns the first item beyond the bound, or null.
  template <class Bound>
  const Item* first_beyond(const Bound& bound) const {
    const Item* found = nullptr;
    for (const Node* node = &root_;;) {
      const std::size_t count = count_within(*node, bound);
      if (count < node->items.size()) found = &node->items[count];
      if (count == 0 || node->is_leaf()) return found;
      node = &node->children[count - 1];
    }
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
    change(root_, bound, [&item](Node& leaf, std::size_t count) { insert_at(leaf.items, count, item); });
    adjust_root();
  }
  // These two functions change the last item within the bound. Requires: there is one.
  template <class Bound>
  void replace(const Bound& bound, const Item& item) {
    change(root_, bound, [&item](Node& leaf, std::size_t count) { leaf.items[count - 1] = item; });
  }
  template <class Bound>
  void erase(const Bound& bound) {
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
  void adjust_root() {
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

  Node root_;
  std::vector<Node> garbage_;
};

}  // namespace shoal::engine
