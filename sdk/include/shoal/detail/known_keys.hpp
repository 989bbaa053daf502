#pragma once
// KnownKeys remembers the sequences of keys with which the JSON messages of one struct have arrived. The
// records of a topic mostly repeat a few sequences, so the decoder can compare each key with the expected
// one, and need not scan it or search for its field.
//
// The keys form a trie that only grows, in a fixed space. Any thread may use it, and none ever waits. It is
// not thread-local, because that would slow down all thread-local variables of a process that loads the
// module (glibc bug 19924). The compiler's atomics save every module the header <atomic>.

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace shoal::detail {

class KnownKeys {
 public:
  struct Key;

  // Leads to the keys that have come at one place, in the order of their first appearance.
  class Link {
   public:
    Key* get() const { return __atomic_load_n(&key_, __ATOMIC_ACQUIRE); }

   private:
    friend KnownKeys;
    Key* key_ = nullptr;
  };

  struct Key {
    std::string_view text() const { return {bytes, size}; }

    Link next;
    Link alternative;
    std::uint16_t field = 0;  // field_count_max if the struct has none
    std::uint8_t size = 0;
    char bytes[45] = {};  // from the end of the previous value or the '{', through the ':'
  };

  Link& first() { return first_; }
  bool is_full() const { return __atomic_load_n(&count_, __ATOMIC_RELAXED) >= keys_max; }

  // Returns null if the key is too long or the trie is full.
  Key* add(Link& place, std::string_view text, std::size_t field) {
    if (text.size() > sizeof(Key::bytes)) return nullptr;
    const std::size_t index = __atomic_fetch_add(&count_, 1, __ATOMIC_RELAXED);
    if (index >= keys_max) return nullptr;
    Key& key = keys_[index];
    key.field = static_cast<std::uint16_t>(field);
    key.size = static_cast<std::uint8_t>(text.copy(key.bytes, text.size()));
    for (Link* link = &place;;) {
      Key* other = nullptr;
      if (__atomic_compare_exchange_n(&link->key_, &other, &key, false, __ATOMIC_RELEASE, __ATOMIC_ACQUIRE))
        return &key;
      if (other->text() == text) return other;
      link = &other->alternative;
    }
  }

 private:
  static constexpr std::size_t keys_max = 128;

  Link first_;
  std::size_t count_ = 0;
  Key keys_[keys_max];
};

}  // namespace shoal::detail
