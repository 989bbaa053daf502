#pragma once
// A Workspace is the memory that one thread reuses for its conversions. They allocate only when a value is
// larger than any before it.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "document.hpp"

namespace shoal::registry {
namespace codecs {

inline constexpr std::size_t converted_bytes_max = std::size_t{16} << 20;
inline constexpr const char* too_large = "the converted value is larger than 16 MiB";

// One appearance of a field in a Protobuf message.
struct Occurrence {
  const char* data = nullptr;  // null for a number
  std::uint64_t value = 0;     // the number's bits, or the size of `data`
  std::uint32_t next = 0;      // the index of the field's next occurrence, or 0

  std::string_view bytes() const { return {data, value}; }
};

// The indexes of the ends of a linked list of occurrences. Both are 0 if the field is absent.
struct Chain {
  std::uint32_t first = 0;
  std::uint32_t last = 0;
};

struct MapEntry {
  std::pair<std::uint64_t, std::string_view> key;  // a number or a string
  std::uint32_t position = 0;
  Chain value;
};

// A branch of an Avro union that a value does not fit.
struct Rejection {
  const void* branch;
  std::uint32_t next;  // the index of the value's next rejection, or 0
};

}  // namespace codecs

struct Workspace {
  std::size_t bytes_max = codecs::converted_bytes_max;  // of a result; only tests lower it
  std::string text;
  std::string bytes;

  // For writing.
  codecs::Document document;
  std::vector<const codecs::Node*> members;  // a stack, with one entry for each field of each open record
  std::vector<codecs::Rejection> rejections;
  std::vector<std::uint32_t> first_rejections;  // for each node of `document`

  // For reading Protobuf. Each is a stack with a part for each open message or map.
  std::vector<codecs::Occurrence> occurrences;
  std::vector<codecs::Chain> chains;
  std::vector<codecs::MapEntry> entries;
};

}  // namespace shoal::registry
