#pragma once
// ReplicaTable is an immutable map from entity ids to their JSON. It is a persistent hash trie (Bagwell,
// "Ideal Hash Trees", 2001): a changed table shares all untouched nodes with its predecessor. Readers
// therefore need no lock, a copy costs one reference count, and comparing two versions visits only what has
// changed. [any-thread]

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/messages/entity_ref.hpp"
#include "host/modules/decoded_objects.hpp"

namespace shoal::engine {

struct ReplicaEntry {
  ReplicaEntry(std::string_view entity, std::string_view state, ShardId home)
      : id(entity), json(state), shard(home) {}

  const std::string id;
  mutable modules::DecodedCache objects;  // next to the id, because a read touches both
  const std::string json;
  const ShardId shard;
};
using SharedEntry = std::shared_ptr<const ReplicaEntry>;

class ReplicaTable {
 public:
  struct Update {
    SharedEntry entry;
    bool erases = false;  // only the entry's id matters
    std::uint64_t hash = hash_of(entry->id);
  };
  using Visit = std::function<void(const SharedEntry&)>;

  // Returns null if there is no such entity. The entry lives as long as this table.
  const ReplicaEntry* find(std::string_view id) const {
    const std::uint64_t hash = hash_of(id);
    const Node* node = root_.get();
    for (unsigned depth = 0; node != nullptr && node->is_branch; ++depth)
      node = static_cast<const Branch*>(node)->children[digit_of(hash, depth)].get();
    if (node == nullptr) return nullptr;
    for (const Cell& cell : static_cast<const Leaf*>(node)->cells) {
      if (cell.hash == hash && cell.entry->id == id) return cell.entry.get();
    }
    return nullptr;
  }
  std::size_t size() const { return size_; }
  // The size of the ids and their JSON.
  std::size_t bytes() const { return bytes_; }
  bool is_same_version(const ReplicaTable& other) const { return root_ == other.root_; }

  // Returns the table with these updates, of which the last one for an id wins. An entry whose JSON is
  // unchanged is retained, together with its decoded objects.
  ReplicaTable with(std::vector<Update> updates) const;
  // Visits the entries that were added, changed or erased since `former`, each once.
  void for_each_change(const ReplicaTable& former, const Visit& visit) const {
    compare(former.root_.get(), root_.get(), visit);
  }
  void for_each(const Visit& visit) const { for_each_change({}, visit); }

 private:
  static constexpr unsigned digit_bits = 5;
  static constexpr unsigned depth_max = 64 / digit_bits;
  static constexpr std::size_t leaf_cells_max = 32;  // unless their hashes collide

  struct Cell {
    std::uint64_t hash;
    SharedEntry entry;
  };
  struct Node {
    bool is_branch;
  };
  using SharedNode = std::shared_ptr<const Node>;
  struct Branch : Node {
    std::array<SharedNode, std::size_t{1} << digit_bits> children{};
  };
  struct Leaf : Node {
    std::vector<Cell> cells;  // ordered by hash
  };

  static std::size_t digit_of(std::uint64_t hash, unsigned depth) {
    return hash << (depth * digit_bits) >> (64 - digit_bits);
  }
  template <class Item, class Each>
  static void split(std::span<Item> items, unsigned depth, const Each& each);
  static SharedNode build(std::span<Cell> cells, unsigned depth);
  SharedNode apply(const SharedNode& node, std::span<Update> updates, unsigned depth);
  bool merge(std::vector<Cell>& cells, Update& update);
  static void collect(const Node* node, std::vector<const Cell*>& cells);
  static void compare(const Node* former, const Node* node, const Visit& visit);

  SharedNode root_;
  std::size_t size_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::engine
