#pragma once
// StateGuard fails the turn of an event-sourced entity whose handler has changed a saved field outside
// `apply`, because a replay would lose that change. It compares digests of the fields, which it takes before
// and after the handler and each event. A const handler needs no guard, and so pays nothing.

#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>

#include "shoal/abi/entity.h"
#include "shoal/detail/type_info.hpp"
#include "shoal/detail/value_kinds.hpp"

namespace shoal::detail {

// Each step is a bijection, so a change of one word always changes the digest.
struct StateDigest {
  void add_word(std::uint64_t word) {
    value = (value ^ word) * 0x9e3779b97f4a7c15U;
    value ^= value >> 29;
    ++word_count;
  }

  void add_text(std::string_view text) {
    add_word(text.size());
    std::uint64_t word = 0;
    for (; text.size() >= sizeof(word); text.remove_prefix(sizeof(word))) {
      std::memcpy(&word, text.data(), sizeof(word));
      add_word(word);
    }
    for (const char letter : text) word = word << 8 | static_cast<unsigned char>(letter);
    add_word(word);
  }

  template <class T>
  void add(const T& field) {
    if constexpr (Boolean<T> || Integer<T> || Enum<T>) {
      add_word(static_cast<std::uint64_t>(field));  // NOLINT(bugprone-signed-char-misuse)
    } else if constexpr (Real<T>) {
      add_word(std::bit_cast<std::uint64_t>(static_cast<double>(field)));
    } else if constexpr (Text<T>) {
      add_text(field);
    } else if constexpr (Opaque<T>) {
      const AnyValue& any = field;
      add_text(any.bytes);
    } else if constexpr (Optional<T>) {
      add_word(field ? 1 : 0);
      if (field) add(*field);
    } else if constexpr (List<T> || Set<T> || Array<T> || Dictionary<T>) {
      add_elements(field);
    } else if constexpr (Tuple<T>) {
      std::apply([this](const auto&... part) { (this->add(part), ...); }, field);
    } else if constexpr (Variant<T>) {
      add_word(field.index());
      visit([this](const auto& alternative) { this->add(alternative); }, field);
    } else if constexpr (Duration<T>) {
      add(field.count());
    } else if constexpr (TimePoint<T>) {
      add(field.time_since_epoch());
    } else if constexpr (Described<T>) {
      for_each_field(field, [this](std::string_view, const auto& member) { this->add(member); });
    }
  }

  // The order of a hash table is not part of its value.
  template <class T>
  void add_elements(const T& container) {
    std::uint64_t sum = container.size();
    for (const auto& element : container) {
      if constexpr (Unordered<T>) {
        StateDigest own;
        own.add(element);
        own.add_word(0);
        sum += own.value;
        word_count += own.word_count;
      } else {
        add(element);
      }
    }
    add_word(sum);
  }

  std::uint64_t value = 1;
  std::size_t word_count = 0;
};

class StateGuard {
 public:
  // Requires: `state` outlives this object.
  template <class Behaviour>
  explicit StateGuard(const Behaviour& state) : state_(&state), digest_of_(&digest_of<Behaviour>) {}

  // Calls the handler. Throws std::logic_error if it has changed the state of an event-sourced entity.
  template <class Handler>
  void run(const shoal_turn& turn, const TypeInfo& type, const Handler& handler) {
    constexpr std::size_t cheap_words_max = 1024;
    accept();
    static std::atomic_flag has_advised;
    if (expected_.word_count > cheap_words_max && !has_advised.test() && is_event_sourced(turn) &&
        !has_advised.test_and_set()) {
      type.host->log(
          LogLevel::warning,
          std::string("type '") + type.name +
              "' has a large state, which is compared after each handler that is not const: declare "
              "its handlers const to make them faster");
    }
    handler();
    check();
    if (!has_changed_ || is_dismissed_ || !is_event_sourced(turn)) return;
    throw std::logic_error(
        "the handler has changed the event-sourced state outside `apply`, which a replay would lose: make "
        "that "
        "change with ctx.persist(event), or move the member from SHOAL_FIELDS to SHOAL_TRANSIENT");
  }

  // Called before each event is applied.
  void check() { has_changed_ = has_changed_ || digest_of_(state_).value != expected_.value; }
  // Called after each event is applied.
  void accept() { expected_ = digest_of_(state_); }
  // An entity that is erased has no state to lose.
  void dismiss() { is_dismissed_ = true; }

 private:
  template <class Behaviour>
  static StateDigest digest_of(const void* state) {
    StateDigest digest;
    digest.add(*static_cast<const Behaviour*>(state));
    return digest;
  }

  // A type with events may run with another durability. The host then refuses `persist` as unsupported,
  // before it finds that there is no such event.
  static bool is_event_sourced(const shoal_turn& turn) {
    return turn.effects->persist(&turn, UINT32_MAX, {}) == SHOAL_STATUS_INVALID_ARGUMENT;
  }

  const void* state_;
  StateDigest (*digest_of_)(const void* state);
  StateDigest expected_;
  bool has_changed_ = false;
  bool is_dismissed_ = false;
};

}  // namespace shoal::detail
