#pragma once
// EntityTable is a hash table of one shard's active entities. Each entity lives in a numbered block of
// memory, which consists of a header (class Entity, with the id) and the slot (the memory for the module's
// object).
//
// A HashIndex maps hashes to block numbers, so a look-up touches one of its cells and the block. Blocks are
// allocated in chunks that never move, so a slot keeps its address for the life of its object. Only the lane
// that owns the shard uses the table.
//
// During a module replacement the table has two sides, one for each generation (loaded version of the
// module). Each block is on one side. When a block moves to the other side, it keeps its block number and its
// incarnation (the number that identifies one life of an entity).

#include <cstdint>
#include <cstring>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "host/base/hash_index.hpp"

namespace shoal::engine {

class EntityTable;

// Selects one of the two generations that a type can have at a time: 0 or 1.
using Side = std::uint8_t;
constexpr Side other_side(Side side) { return side ^ 1U; }

// The header in front of each slot.
class Entity {
 public:
  static constexpr std::uint32_t no_attachment = UINT32_MAX;

  std::string_view id() const { return {is_inline() ? id_ : heap_id(), id_size_}; }
  std::uint64_t hash() const { return hash_; }
  std::uint32_t block() const { return block_; }
  std::uint32_t incarnation() const { return incarnation_; }
  Side side() const { return side_; }
  // The reference bit of the CLOCK algorithm (see Passivation).
  void set_referenced() const { is_referenced_ = true; }
  bool take_referenced() const { return std::exchange(is_referenced_, false); }

  // The index of the entity's Attachment in its shard, or no_attachment.
  std::uint32_t attachment = no_attachment;

 private:
  friend class EntityTable;
  static constexpr std::size_t inline_id_bytes = 18;

  bool is_inline() const { return id_size_ <= inline_id_bytes; }

  char* heap_id() const {
    char* id = nullptr;
    std::memcpy(&id, id_, sizeof id);
    return id;
  }

  std::uint16_t slot_offset_ = 0;
  Side side_ = 0;
  mutable bool is_referenced_ = false;
  // In a free block, the lower half is the number of the next free block. The upper half is that of the
  // previous one, unless the block is the first.
  std::uint64_t hash_ = 0;
  std::uint32_t block_ = 0;
  std::uint32_t incarnation_ = 0;  // 0 if the block is free
  std::uint16_t id_size_ = 0;
  char id_[inline_id_bytes];  // the id, or a pointer to the id if it does not fit
};

class EntityTable {
 public:
  static constexpr std::size_t chunks_at_once = 16;

  // Requires: `bytes` > 0, `alignment` a power of two of at most 4096.
  struct SlotLayout {
    std::uint64_t bytes;
    std::uint64_t alignment;
  };

  // Creates a table with one side. `prefix_bytes`, a multiple of 8, are reserved between each header and
  // slot.
  explicit EntityTable(const SlotLayout& layout, Side side = 0, std::size_t prefix_bytes = 0);
  ~EntityTable();
  EntityTable(const EntityTable&) = delete;
  EntityTable& operator=(const EntityTable&) = delete;

  // Returns the entity, or null. `hash` is hash_of(id); `guess` is null or the result of `prefetch_entity`.
  [[gnu::always_inline]] Entity* find(std::string_view id, std::uint64_t hash,
                                      Entity* guess = nullptr) const {
    if (guess != nullptr && guess->incarnation_ != 0 && same(guess->id(), id)) [[likely]]
      return guess;
    Entity* entity = nullptr;
    const auto has_id = [&](std::uint32_t number) __attribute__((always_inline)) {
      entity = block(number);
      return entity->hash_ == hash && same(entity->id(), id);
    };
    return index_.find(hash, has_id) == no_block ? nullptr : entity;
  }

  // Returns the entity in a block, or null if the given incarnation has ended.
  Entity* at(std::uint32_t block_number, std::uint32_t incarnation) const {
    if (block_number >= next_block_) return nullptr;
    Entity* entity = block(block_number);
    return entity->incarnation_ == incarnation && incarnation != 0 ? entity : nullptr;
  }

  // An upper bound on the block numbers used so far.
  std::uint32_t block_count() const { return next_block_; }
  // Returns null if the block is free. Requires: `number` < block_count().
  Entity* in_block(std::uint32_t number) const {
    Entity* entity = block(number);
    return entity->incarnation_ == 0 ? nullptr : entity;
  }

  // Prefetches the members that lead to the cells.
  void prefetch() const {
    __builtin_prefetch(this);
    __builtin_prefetch(&first_.chunks);
  }
  // Prefetches the cell of `hash`.
  void prefetch_cell(std::uint64_t hash) const { index_.prefetch(hash); }
  // Prefetches the header and the start of the slot to which the cell of `hash` points, and calls
  // `prefetch_more(entity, block_number)`. Returns that block as a guess for `find`. The guess is valid until
  // `free_empty_chunks`, `shrink` or `remove_side`.
  template <class PrefetchMore>
  [[gnu::always_inline]] Entity* prefetch_entity(std::uint64_t hash, PrefetchMore&& prefetch_more) const {
    const std::uint32_t number = index_.find(hash, [](std::uint32_t) { return true; });
    if (number == no_block) return nullptr;
    Entity* entity = block(number);
    __builtin_prefetch(entity, 1);
    __builtin_prefetch(reinterpret_cast<char*>(entity) + first_.prefetch_offset, 1);
    prefetch_more(*entity, number);
    return entity;
  }

  // Inserts an entity whose slot is raw memory. Requires: `id` is not in the table.
  Entity& insert(std::string_view id, std::uint64_t hash);

  // Starts a new incarnation of the entity. Requires: the slot's object has been destroyed.
  void renew(Entity& entity) { entity.incarnation_ = next_incarnation(); }

  // Requires: the slot's object has been destroyed. `entity` dangles afterwards.
  void erase(Entity& entity);

  static void* slot(Entity& entity) { return reinterpret_cast<char*>(&entity) + entity.slot_offset_; }
  static const void* slot(const Entity& entity) {
    return reinterpret_cast<const char*>(&entity) + entity.slot_offset_;
  }

  // Requires: the table has one side.
  void add_side(const SlotLayout& layout);
  // Moves the remaining blocks to the other side. Requires: there are two sides, and no object is on `side`.
  void remove_side(Side side);
  // Returns raw memory for the entity's object on the other side. `move` or `cancel_move` must follow.
  void* begin_move(const Entity& entity);
  void cancel_move(const Entity& entity);
  // Moves the header and the prefix bytes to the other side, and returns the entity's new location. The old
  // header stays readable, as a free block, until `free_empty_chunks`.
  // Requires: `begin_move` was called, and the old slot has no object.
  Entity& move(Entity& entity);
  // Moves a block that has no object to `side`, unless the block is already there. The block may be free.
  Entity& move_empty(std::uint32_t number, Side side);
  // Frees the chunks that have no block left. No pointer to a block may be kept across this call.
  void free_empty_chunks();
  // Frees the chunks above the last block in use, and the surplus cells. New entities then take the lowest
  // free blocks. The cost is proportional to `block_count`, and no pointer to a free block may be kept across
  // this call. Does nothing while the table has two sides.
  void shrink();
  // Removes the last block if it is free, and returns whether it has. `free_empty_chunks` then frees the
  // memory. Does nothing while the table has two sides.
  bool drop_last_block();
  // Frees the surplus cells near `hash`.
  void shrink_index(std::uint64_t hash) { index_.shrink(hash); }

  std::uint64_t size() const { return size_; }
  // The memory of the cells and of the blocks in use.
  std::uint64_t bytes() const { return index_.bytes() + size_ * first_.stride; }
  // The memory of the free blocks.
  std::uint64_t free_bytes() const { return (next_block_ - size_) * first_.stride; }
  // Frees up to `chunks_at_once` chunks, or some of the cells. Returns true when nothing is left to free.
  // Requires: the table is empty and stays empty.
  bool drop_some();

  // Calls `visit(Entity&)` for each entity, in no particular order, until `visit` returns false. `visit` must
  // not change the table.
  template <class Visit>
  void for_each(Visit&& visit) const {
    std::uint64_t left = size_;
    for (std::uint32_t number = 0; left > 0; ++number) {
      Entity* entity = in_block(number);
      if (entity == nullptr) continue;
      if (!visit(*entity)) return;
      --left;
    }
  }
  // Calls `visit(tag, id)` for the entities in the range (see HashIndex::for_each).
  template <class Visit>
  void for_each_id(TagRange range, Visit&& visit) const {
    index_.for_each(range, [&](std::uint32_t tag, std::uint32_t number) { visit(tag, block(number)->id()); });
  }

 private:
  struct FreeChunk {
    std::size_t alignment;
    void operator()(std::byte* memory) const;
  };
  using Chunk = std::unique_ptr<std::byte, FreeChunk>;
  // The blocks of one side, indexed by block number.
  struct Arena {
    Arena(const SlotLayout& layout, Side of_side, std::size_t prefix_bytes);

    Entity* block(std::uint32_t number) const {
      const std::uint32_t in_chunk = number & ((1U << blocks_per_chunk_log2) - 1);
      return reinterpret_cast<Entity*>(chunks[number >> blocks_per_chunk_log2].get() + in_chunk * stride);
    }
    // Allocates the block's chunk if necessary.
    Entity* occupy(std::uint32_t number);
    void vacate(std::uint32_t number);
    void free_empty_chunks();

    std::uint32_t slot_offset;
    std::uint32_t prefetch_offset;  // of the last byte of the slot that is prefetched
    std::uint32_t stride;
    std::uint32_t blocks_per_chunk_log2;
    Side side;
    std::vector<Chunk> chunks;  // an entry is null if none of that chunk's blocks is on this side
    std::size_t alignment;
    std::vector<std::uint16_t> occupied;  // for each chunk, the number of its blocks on this side
    std::vector<std::uint32_t> emptied;   // the numbers of the chunks that have become empty
  };
  struct SecondSide {
    Arena arena;
    std::vector<bool> has;  // for each block number, whether the block is on this side
  };

  static constexpr std::uint32_t no_block = HashIndex<std::uint32_t>::no_value;

  // Typical ids, of up to 16 bytes, are compared as two possibly overlapping words. memcmp would load 32
  // bytes, and stall on the cache line after the entity.
  [[gnu::always_inline]] static bool same(std::string_view a, std::string_view b) {
    if (a.size() != b.size()) return false;
    if (a.size() > 16 || a.empty()) return a == b;
    if (a.size() >= 8) return same_ends<std::uint64_t>(a, b);
    if (a.size() >= 4) return same_ends<std::uint32_t>(a, b);
    return a.size() >= 2 ? same_ends<std::uint16_t>(a, b) : a.front() == b.front();
  }
  template <class Word>
  static bool same_ends(std::string_view a, std::string_view b) {
    const auto word = [](const char* from) {
      Word bytes = 0;
      std::memcpy(&bytes, from, sizeof bytes);
      return bytes;
    };
    return word(a.data()) == word(b.data()) && word(a.end() - sizeof(Word)) == word(b.end() - sizeof(Word));
  }

  Arena& arena_of(Side side) { return side == first_.side ? first_ : second_->arena; }
  Entity* block(std::uint32_t number) const {
    if (second_ != nullptr && second_->has[number]) [[unlikely]]
      return second_->arena.block(number);
    return first_.block(number);
  }
  std::uint32_t next_incarnation() {
    if (++last_incarnation_ == 0) ++last_incarnation_;
    return last_incarnation_;
  }
  std::uint32_t take_block();
  void push_free(Entity& entity);

  HashIndex<std::uint32_t> index_;
  std::unique_ptr<SecondSide> second_;  // null while the table has only one side
  Arena first_;                         // new blocks are allocated here
  std::uint64_t size_ = 0;
  std::size_t prefix_bytes_;
  std::uint32_t next_block_ = 0;
  std::uint32_t last_incarnation_ = 0;
  std::uint32_t first_free_ = no_block;
};

}  // namespace shoal::engine
