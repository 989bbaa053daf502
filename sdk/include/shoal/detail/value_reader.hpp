#pragma once
// ValueReader assigns values directly from a codec's parse events, without building a tree. It tracks open
// arrays and objects on a fixed-size stack, and allocates only for sets and preserved fields.

#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <new>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/printable.hpp"
#include "shoal/detail/value_kinds.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

enum class EventKind : std::uint8_t {
  null,
  boolean,
  integer,
  natural,
  real,
  text,
  bytes,
  array,
  object,
  extension
};

// A scalar value, or the start of an array or object. `text` is borrowed.
struct Event {
  EventKind kind;
  bool boolean = false;
  std::int64_t integer = 0;   // EventKind::integer: negative numbers
  std::uint64_t natural = 0;  // EventKind::natural: non-negative numbers
  double real = 0;
  std::string_view text = {};
};

constexpr std::string_view to_string(EventKind kind) {
  switch (kind) {
    case EventKind::null:
      return "null";
    case EventKind::boolean:
      return "a boolean";
    case EventKind::integer:
    case EventKind::natural:
      return "an integer";
    case EventKind::real:
      return "a number";
    case EventKind::text:
      return "a string";
    case EventKind::bytes:
      return "binary data";
    case EventKind::array:
      return "an array";
    case EventKind::object:
      return "an object";
    case EventKind::extension:
      return "an extension";
  }
  return "a value";
}

class ValueReader;

// The destination of the next value. `accept` is null if the value is skipped.
struct ValueSlot {
  void* value = nullptr;
  bool (*accept)(ValueReader& reader, void* value, const Event& event) = nullptr;

  template <class T>
  static ValueSlot of(T& value);
};

// An open array or object. `value` is null if its content is skipped.
struct Frame {
  void* value = nullptr;
  ValueSlot (*child)(ValueReader& reader, Frame& frame, std::string_view key) = nullptr;
  bool (*finish)(ValueReader& reader, Frame& frame) = nullptr;
  std::uint64_t seen = 0;  // one bit per field of a struct
  // The number of elements started so far. Errors name an element by this index in an array, and also in a
  // map whose keys must not appear in error messages.
  std::uint64_t index = 0;
  std::string_view key = {};  // the field being read; outlives the frame
  bool is_array = false;
};

// Temporary storage that a ValueReader owns on behalf of an open frame.
struct Scratch {
  virtual ~Scratch() = default;
  std::unique_ptr<Scratch> outer;
};

// The kind of input, which determines how unknown fields are treated.
enum class Input : std::uint8_t {
  message,   // they are skipped
  settings,  // they are errors
  stored,    // a state or an event: they are preserved if possible, and are errors otherwise
};

struct ReadOptions {
  Input input = Input::message;
  PreservedFields* preserved = nullptr;  // receives the unknown fields of stored input; may be null
};

class ValueReader {
 public:
  ValueReader(const ValueSlot& root, const ReadOptions& options) : root_(root), options_(options) {}

  // Consumes the codec's next event. Returns false to abort parsing, after which `error` has the reason.
  // `end` closes an array or object.
  bool value(const Event& event) {
    const ValueSlot slot = next_slot();
    if (failed_) return false;
    if (slot.accept != nullptr) return slot.accept(*this, slot.value, event);
    return !opens(event) || push({});
  }

  bool key(std::string_view name) {
    Frame& frame = frame_at(depth_ - 1);
    pending_ = frame.child == nullptr ? ValueSlot{} : frame.child(*this, frame, name);
    return !failed_;
  }

  bool end() {
    Frame& frame = frame_at(depth_ - 1);
    if (frame.finish != nullptr && !frame.finish(*this, frame)) return false;
    --depth_;
    return true;
  }

  // The following functions are called by the code that assigns values.
  bool push(const Frame& frame) {
    if (depth_ == depth_max) return fail("arrays and objects nest deeper than 32 levels");
    ::new (frames_ + depth_ * sizeof(Frame)) Frame(frame);
    ++depth_;
    return true;
  }

  void push_scratch(std::unique_ptr<Scratch> scratch) {
    scratch->outer = std::move(scratch_);
    scratch_ = std::move(scratch);
  }
  void pop_scratch() { scratch_ = std::exchange(scratch_->outer, nullptr); }
  bool fail(std::string_view reason) {
    if (!failed_) error_ = path() + std::string(reason);
    failed_ = true;
    return false;
  }

  bool mismatch(std::string_view expected, const Event& event) {
    return fail("expected " + std::string(expected) + ", found " + std::string(to_string(event.kind)));
  }

  // Handles a field that the current struct does not have.
  [[gnu::noinline]] void unknown_field(std::string_view name) {
    if (refuse_unknown()) {
      fail("there is no field '" + std::string(name) + "'");
    } else if (PreservedFields* owner = name.empty() ? nullptr : preserved_of_struct()) {
      unknown_ = &owner->values.emplace_back(PreservedFields::Value{std::string(name), {}});
    } else {
      const std::string shown = printable(name, name_bytes_max);
      frame_at(depth_ - 1).key = shown;
      fail(
          "the struct has no such field, and it cannot be preserved here (list it in SHOAL_REMOVED to drop "
          "it)");
      frame_at(depth_ - 1).key = {};
    }
  }
  bool missing_field() {
    return fail(options_.input == Input::stored
                    ? "the field is missing (list a new field in SHOAL_DEFAULTED, or make it a std::optional)"
                    : "the field is missing");
  }
  bool skips_unknown() const { return options_.input == Input::message; }
  bool is_stored() const { return options_.input == Input::stored; }

  // If this is true after `key`, the codec must pass the next value's bytes to `preserve`, and then report
  // the value like any skipped one.
  bool preserves_value() const { return unknown_ != nullptr; }
  // `bytes` is empty if the value is malformed.
  bool preserve(std::string_view bytes) {
    std::exchange(unknown_, nullptr)->bytes = bytes;
    return !bytes.empty() || fail("an unknown field has a malformed value");
  }

  // True after `key` if the next value has a destination.
  bool wants_value() const { return pending_.accept != nullptr; }
  // The number of open arrays and objects.
  unsigned depth() const { return depth_; }
  // True if the input is settings. Error messages may quote the map keys of settings, but not those of other
  // input, such as a Kafka record.
  bool refuse_unknown() const { return options_.input == Input::settings; }
  bool failed() const { return failed_; }
  const std::string& error() const { return error_; }

  static bool opens(const Event& event) {
    return event.kind == EventKind::array || event.kind == EventKind::object;
  }

 private:
  static_assert(std::is_trivially_destructible_v<Frame>);
  static constexpr std::size_t name_bytes_max = 64;  // the limit for an unknown field's name in an error

  // Requires: index < depth_.
  Frame& frame_at(unsigned index) {
    return *std::launder(reinterpret_cast<Frame*>(frames_ + index * sizeof(Frame)));
  }
  const Frame& frame_at(unsigned index) const {
    return *std::launder(reinterpret_cast<const Frame*>(frames_ + index * sizeof(Frame)));
  }

  ValueSlot next_slot() {
    if (depth_ == 0) return root_;
    Frame& frame = frame_at(depth_ - 1);
    if (frame.value == nullptr) return {};
    return frame.is_array ? frame.child(*this, frame, {}) : pending_;
  }

  // Returns the destination for the current struct's unknown fields, or null inside a list or a map.
  PreservedFields* preserved_of_struct() const {
    PreservedFields* owner = options_.preserved;
    for (unsigned i = 0; owner != nullptr && i + 1 < depth_; ++i) {
      const Frame& frame = frame_at(i);
      if (frame.index > 0) return nullptr;
      PreservedFields* nested = find_nested(*owner, frame.key);
      owner = nested != nullptr ? nested : &owner->nested.emplace_back(PreservedFields{frame.key, {}, {}});
    }
    return owner;
  }

  // Returns an error prefix such as "field 'legs[2].dest': ", or an empty string at the root.
  std::string path() const {
    std::string names;
    for (unsigned i = 0; i < depth_; ++i) {
      const Frame& frame = frame_at(i);
      if (frame.value == nullptr) break;
      if (frame.index > 0) {
        names += '[' + std::to_string(frame.index - 1) + ']';
      } else if (!frame.key.empty()) {
        if (!names.empty()) names += '.';
        names += frame.key;
      }
    }
    return names.empty() ? std::string{} : "field '" + names + "': ";
  }

  ValueSlot root_;
  ValueSlot pending_;
  ReadOptions options_;
  PreservedFields::Value* unknown_ = nullptr;  // set between `key` and `preserve`
  bool failed_ = false;
  unsigned depth_ = 0;
  std::string error_;
  std::unique_ptr<Scratch> scratch_;
  // Uninitialized, because constructing all frames would cost as much as decoding a small message.
  alignas(Frame) std::byte frames_[depth_max * sizeof(Frame)];
};

}  // namespace shoal::detail
