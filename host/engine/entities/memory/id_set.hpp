#pragma once
// IdSet is a set of entity ids that does not store the ids. It tells them apart by 32 bits of their hash and
// by their keyed fingerprint, so ids with the same hash stay distinct, even if a sender has chosen them to
// collide. Two random ids are confused with probability 2^-96. An id takes 15 to 35 bytes of memory.
//
// In all functions, `hash` is hash_of(id). The class is not thread-safe.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "host/base/hash_index.hpp"
#include "host/engine/entities/memory/id_filter.hpp"
#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

class IdSet {
 public:
  void add(std::string_view id, std::uint64_t hash) {
    if (!has(id, hash)) index_.insert(hash, value_of(id));
  }
  void remove(std::string_view id, std::uint64_t hash) {
    if (!has(id, hash)) return;
    index_.erase(hash, value_of(id));
    index_.shrink(hash);
  }
  bool has(std::string_view id, std::uint64_t hash) const {
    return index_.find(hash, [id](Value value) { return value == value_of(id); }) != Index::no_value;
  }
  void prefetch(std::uint64_t hash) const { index_.prefetch(hash); }
  std::size_t size() const { return index_.size(); }
  std::size_t bytes() const { return index_.bytes(); }
  // Returns a filter of these ids that takes half as much memory, and so has room for ten times as many.
  IdFilter to_filter() const {
    IdFilter filter(bytes() / 2);
    index_.for_each({0, std::uint64_t{1} << 32}, [&filter](std::uint32_t tag, Value) { filter.add(tag); });
    return filter;
  }

 private:
  // A fingerprint in two halves, so that a cell of the index has no padding. Zero marks an empty cell.
  struct Value {
    std::uint32_t high;
    std::uint32_t low;
    bool operator==(const Value&) const = default;
  };
  using Index = HashIndex<Value>;

  static Value value_of(std::string_view id) {
    const std::uint64_t fingerprint = fingerprint_of(id);
    return {static_cast<std::uint32_t>(fingerprint >> 32), static_cast<std::uint32_t>(fingerprint)};
  }

  Index index_;
};

}  // namespace shoal::engine
