#pragma once
// Encoder is the base of the Avro and Protobuf writers. It interprets the values of a Document, and writes
// the primitives of both formats. A function that returns false has recorded why the value does not fit.
// That neither throws nor allocates, because trying the branches of a union is part of normal operation.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "decimal.hpp"
#include "document.hpp"
#include "schema.hpp"
#include "shoal/detail/iso_time.hpp"

namespace shoal::registry::codecs {

// The position of each field of a record, or of each symbol of an enum.
using NameIndex = std::unordered_map<std::string_view, std::uint32_t>;

class Encoder {
 public:
  // Parses the payload. Throws EncodeError.
  Encoder(const Payload& payload, Workspace& workspace, Buffer& out);

 protected:
  // A field's name, or the index of an element. Map keys are data, so errors do not show them.
  struct Step {
    const std::string_view* name;
    std::size_t index;
  };

  // Returns the result of `write`, whose errors belong to that child of the current value.
  template <class Write>
  bool within(Step step, Write write) {
    if (depth_ == detail::depth_max) refuse("arrays and objects nest deeper than 32 levels");
    path_[depth_++] = step;
    const bool fits = write();
    --depth_;
    check_size();
    return fits;
  }

  // Calls `write(const Node&)` for each child, until it returns false.
  template <class Write>
  bool each_child(const Node& parent, Write write) {
    std::size_t index = 0;
    for (const Node& child : parent) {
      if (!within({nullptr, index++}, [&] { return write(child); })) return false;
    }
    return true;
  }

  // Pushes the member for each of `fields`, or null, onto workspace_.members. The caller pops them.
  bool match_members(const Node& object, const NameIndex& fields);

  // Returns false. Of several failures, the deepest is reported, since its branch matched best.
  bool reject(const char* reason, const Node* found = nullptr);
  void forget_failure() { failure_.reason = nullptr; }
  bool expect(const Node& value, Node::Kind kind, const char* reason) {
    return value.kind == kind || reject(reason, &value);
  }
  [[noreturn]] void throw_failure() const;
  [[noreturn]] void refuse(const char* reason);
  void check_size() {
    if (out_.size() - start_ > workspace_.bytes_max) refuse(too_large);
  }

  // Each interprets `value`. A view is valid until workspace_.text changes.
  template <class Integer>
  bool read_integer(const Node& value, Integer& result);
  bool read_text(const Node& value);
  bool read_bytes(const Node& value, std::string_view& result);
  bool read_time(const Node& value, detail::Instant& result);
  // Leaves the unscaled value in workspace_.text.
  bool read_decimal(const Node& value, std::optional<std::int32_t> scale, ParsedDecimal& result);

  template <class Real>
  bool put_real(const Node& value);
  bool put_boolean(const Node& value);
  void put_varint(std::uint64_t value);
  template <class Number>
  void put_fixed(Number value) {
    out_.append({reinterpret_cast<const char*>(&value), sizeof(value)});
  }
  // Moves the bytes from `middle` on before those from `start` on, as for a size that is known only later.
  struct Rotation {
    std::size_t start, middle;
  };
  void rotate(Rotation rotation);
  void truncate(std::size_t size);

  Workspace& workspace_;
  Buffer& out_;
  const Node& root_;

 private:
  struct Failure {
    const char* reason = nullptr;
    std::optional<Node::Kind> found;
    unsigned depth = 0;
    Step path[detail::depth_max];
  };

  shoal_codec codec_;
  std::size_t start_;
  unsigned depth_ = 0;
  Step path_[detail::depth_max];
  Failure failure_;
};

}  // namespace shoal::registry::codecs
