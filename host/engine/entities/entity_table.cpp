#include "host/engine/entities/entity_table.hpp"

#include <algorithm>
#include <bit>
#include <cstring>
#include <new>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint64_t slot_prefetch_bytes = 24;
constexpr std::uint64_t chunk_bytes = 64 * 1024;

std::uint64_t round_up(std::uint64_t value, std::uint64_t alignment) {
  return (value + alignment - 1) & ~(alignment - 1);
}

// The links of a block in the free list.
std::uint64_t links_of(std::uint32_t previous, std::uint32_t next) {
  return std::uint64_t{previous} << 32U | next;
}
std::uint32_t previous_of(std::uint64_t links) { return static_cast<std::uint32_t>(links >> 32U); }
std::uint32_t next_of(std::uint64_t links) { return static_cast<std::uint32_t>(links); }

}  // namespace

void EntityTable::FreeChunk::operator()(std::byte* memory) const {
  ::operator delete(memory, std::align_val_t{alignment});
}

EntityTable::Arena::Arena(const SlotLayout& layout, Side of_side, std::size_t prefix_bytes)
    : slot_offset(static_cast<std::uint32_t>(round_up(sizeof(Entity) + prefix_bytes, layout.alignment))),
      prefetch_offset(slot_offset + static_cast<std::uint32_t>(std::min(layout.bytes, slot_prefetch_bytes)) -
                      1),
      stride(static_cast<std::uint32_t>(
          round_up(slot_offset + layout.bytes, std::max<std::uint64_t>(layout.alignment, alignof(Entity))))),
      // Small shards should not allocate a chunk that they never fill. Large slots get one block per chunk.
      blocks_per_chunk_log2(static_cast<std::uint32_t>(
          std::bit_width(std::clamp<std::uint64_t>(chunk_bytes / stride, 1, 256)) - 1)),
      side(of_side),
      alignment(std::max<std::size_t>(layout.alignment, alignof(Entity))) {
  SHOAL_ASSERT(layout.bytes > 0 && std::has_single_bit(layout.alignment));
}

Entity* EntityTable::Arena::occupy(std::uint32_t number) {
  const std::uint32_t chunk = number >> blocks_per_chunk_log2;
  if (chunk >= chunks.size()) {
    chunks.resize(chunk + 1);
    occupied.resize(chunk + 1);
  }
  if (chunks[chunk] == nullptr) {
    const std::uint64_t bytes = std::uint64_t{stride} << blocks_per_chunk_log2;
    chunks[chunk] = Chunk(static_cast<std::byte*>(::operator new(bytes, std::align_val_t{alignment})),
                          FreeChunk{alignment});
  }
  ++occupied[chunk];
  return block(number);
}

void EntityTable::Arena::vacate(std::uint32_t number) {
  const std::uint32_t chunk = number >> blocks_per_chunk_log2;
  if (--occupied[chunk] == 0 && (emptied.empty() || emptied.back() != chunk)) emptied.push_back(chunk);
}

void EntityTable::Arena::free_empty_chunks() {
  for (const std::uint32_t chunk : emptied) {
    if (occupied[chunk] == 0) chunks[chunk].reset();
  }
  emptied.clear();
}

EntityTable::EntityTable(const SlotLayout& layout, Side side, std::size_t prefix_bytes)
    : first_(layout, side, prefix_bytes), prefix_bytes_(prefix_bytes) {}

EntityTable::~EntityTable() {
  for_each([](Entity& entity) {
    if (!entity.is_inline()) delete[] entity.heap_id();
    return true;
  });
}

std::uint32_t EntityTable::take_block() {
  if (first_free_ != no_block) return std::exchange(first_free_, next_of(block(first_free_)->hash_));
  auto* entity = new (first_.occupy(next_block_)) Entity;
  entity->slot_offset_ = static_cast<std::uint16_t>(first_.slot_offset);
  entity->side_ = first_.side;
  entity->block_ = next_block_;
  if (second_ != nullptr) second_->has.push_back(false);
  return next_block_++;
}

void EntityTable::push_free(Entity& entity) {
  if (first_free_ != no_block) {
    std::uint64_t& links = block(first_free_)->hash_;
    links = links_of(entity.block_, next_of(links));
  }
  entity.hash_ = std::exchange(first_free_, entity.block_);
}

bool EntityTable::drop_last_block() {
  if (second_ != nullptr || next_block_ == 0 || in_block(next_block_ - 1) != nullptr) return false;
  const std::uint64_t links = block(--next_block_)->hash_;
  const std::uint32_t previous = previous_of(links);
  const std::uint32_t next = next_of(links);
  if (first_free_ == next_block_) {
    first_free_ = next;
  } else {
    block(previous)->hash_ = links_of(previous_of(block(previous)->hash_), next);
    if (next != no_block) block(next)->hash_ = links_of(previous, next_of(block(next)->hash_));
  }
  first_.vacate(next_block_);
  return true;
}

void EntityTable::add_side(const SlotLayout& layout) {
  SHOAL_ASSERT(second_ == nullptr);
  second_ = std::make_unique<SecondSide>(
      SecondSide{{layout, other_side(first_.side), prefix_bytes_}, std::vector<bool>(next_block_)});
}

void EntityTable::remove_side(Side side) {
  const Arena& leaving = arena_of(side);
  for (std::uint32_t chunk = 0; chunk < leaving.chunks.size(); ++chunk) {
    for (std::uint32_t number = chunk << leaving.blocks_per_chunk_log2; leaving.occupied[chunk] > 0; ++number)
      move_empty(number, other_side(side));
  }
  if (side == first_.side) first_ = std::move(second_->arena);
  second_.reset();
}

void* EntityTable::begin_move(const Entity& entity) {
  Arena& to = arena_of(other_side(entity.side_));
  return reinterpret_cast<char*>(to.occupy(entity.block_)) + to.slot_offset;
}

void EntityTable::cancel_move(const Entity& entity) {
  arena_of(other_side(entity.side_)).vacate(entity.block_);
}

Entity& EntityTable::move(Entity& entity) {
  const Arena& to = arena_of(other_side(entity.side_));
  auto* moved = new (to.block(entity.block_)) Entity(entity);
  std::memcpy(static_cast<void*>(moved + 1), &entity + 1, prefix_bytes_);
  moved->slot_offset_ = static_cast<std::uint16_t>(to.slot_offset);
  moved->side_ = to.side;
  second_->has[entity.block_] = to.side != first_.side;
  arena_of(entity.side_).vacate(entity.block_);
  entity.incarnation_ = 0;
  return *moved;
}

Entity& EntityTable::move_empty(std::uint32_t number, Side side) {
  Entity& entity = *block(number);
  if (entity.side_ == side) return entity;
  begin_move(entity);
  return move(entity);
}

void EntityTable::free_empty_chunks() {
  first_.free_empty_chunks();
  if (second_ != nullptr) second_->arena.free_empty_chunks();
}

void EntityTable::shrink() {
  if (second_ != nullptr) return;
  while (next_block_ > 0 && in_block(next_block_ - 1) == nullptr) first_.vacate(--next_block_);
  first_.free_empty_chunks();
  first_free_ = no_block;
  index_ = {};
  for (std::uint32_t number = next_block_; number-- > 0;) {
    if (const Entity* entity = in_block(number)) {
      index_.insert(entity->hash_, number);
    } else {
      push_free(*block(number));
    }
  }
}

Entity& EntityTable::insert(std::string_view id, std::uint64_t hash) {
  const std::uint32_t number = take_block();
  Entity* entity = block(number);
  entity->attachment = Entity::no_attachment;
  entity->is_referenced_ = false;
  entity->hash_ = hash;
  entity->incarnation_ = next_incarnation();
  entity->id_size_ = static_cast<std::uint16_t>(id.size());
  if (entity->is_inline()) {
    std::memcpy(entity->id_, id.data(), id.size());
  } else {
    char* heap_id = new char[id.size()];
    std::memcpy(heap_id, id.data(), id.size());
    std::memcpy(entity->id_, &heap_id, sizeof heap_id);
  }
  index_.insert(hash, number);
  ++size_;
  return *entity;
}

void EntityTable::erase(Entity& entity) {
  index_.erase(entity.hash_, entity.block_);
  if (!entity.is_inline()) delete[] entity.heap_id();
  push_free(entity);
  entity.incarnation_ = 0;
  --size_;
}

bool EntityTable::drop_some() {
  SHOAL_ASSERT(size_ == 0);
  const bool had_blocks = std::exchange(next_block_, 0) > 0;
  first_free_ = no_block;
  // No block is in use any more, so `remove_side` has none to move.
  for (Arena* arena : {&first_, second_ == nullptr ? &first_ : &second_->arena}) {
    if (had_blocks) std::ranges::fill(arena->occupied, 0);
    arena->emptied.clear();
  }
  const auto drop_chunks = [](Arena& arena) {
    const std::size_t left = arena.chunks.size() - std::min(arena.chunks.size(), chunks_at_once);
    arena.chunks.resize(left);

    return left == 0;
  };
  return drop_chunks(first_) && (second_ == nullptr || drop_chunks(second_->arena)) && index_.drop_some();
}

}  // namespace shoal::engine
