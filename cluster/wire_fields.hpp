#pragma once
// This file encodes and decodes the numbers and texts of frames and entity messages, as specified in
// cluster/WIRE.md. Control messages use codec.hpp. The reader checks every length against the remaining input
// before it allocates.

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/base/assert.hpp"

namespace shoal::cluster {

// The size of the longest name, address, role, setting or reason.
inline constexpr std::size_t wire_text_bytes_max = 4'096;
inline constexpr std::size_t wire_text_bytes_min = 2;
inline constexpr std::size_t wire_list_max = 65'535;  // the most elements in a list
inline constexpr std::size_t wire_payload_bytes_max = 240 * 1024;

class WireWriter {
 public:
  explicit WireWriter(std::string& bytes) : bytes_(bytes) {}

  // Writes the number in little-endian order on every machine.
  template <std::unsigned_integral Number>
  void put(Number number) {
    for (std::size_t i = 0; i < sizeof(Number); ++i) bytes_ += static_cast<char>(number >> 8 * i & 0xff);
  }
  void put_bytes(std::string_view text) { bytes_ += text; }

 private:
  std::string& bytes_;
};

template <class Sink>
void put_count(Sink& sink, std::size_t count) {
  SHOAL_ASSERT(count <= wire_list_max);
  sink.put(static_cast<std::uint16_t>(count));
}

template <class Sink>
void put_text(Sink& sink, std::string_view text) {
  SHOAL_ASSERT(text.size() <= wire_text_bytes_max);
  put_count(sink, text.size());
  sink.put_bytes(text);
}

// Reads fields from the front of the input. The reader keeps the first error, and all later reads return zero
// or empty values.
class WireReader {
 public:
  explicit WireReader(std::string_view bytes) : rest_(bytes) {}

  template <std::unsigned_integral Number>
  Number number(const char* field) {
    if (rest_.size() < sizeof(Number)) {
      fail(field, "is truncated");
      return 0;
    }
    Number number = 0;
    for (std::size_t i = 0; i < sizeof(Number); ++i) {
      number |= static_cast<Number>(Number{static_cast<unsigned char>(rest_[i])} << 8 * i);
    }
    rest_.remove_prefix(sizeof(Number));
    return number;
  }

  std::string text(const char* field) {
    const std::size_t size = number<std::uint16_t>(field);
    require(size <= wire_text_bytes_max, field, "is too long");
    return bytes(size, field);
  }

  std::string bytes(std::size_t size, const char* field) {
    require(size <= rest_.size(), field, "is truncated");
    if (!ok()) return "";
    std::string read(rest_.substr(0, size));
    rest_.remove_prefix(size);
    return read;
  }

  void skip(std::size_t bytes, const char* field) {
    require(bytes <= rest_.size(), field, "is truncated");
    if (ok()) rest_.remove_prefix(bytes);
  }

  void fail(const char* field, const char* problem) {
    if (error_.empty()) error_ = std::string(field) + " " + problem;
    rest_ = {};
  }
  void require(bool condition, const char* field, const char* problem) {
    if (!condition) fail(field, problem);
  }

  bool ok() const { return error_.empty(); }
  const std::string& error() const { return error_; }
  bool at_end() const { return rest_.empty(); }

 private:
  std::string_view rest_;
  std::string error_;
};

}  // namespace shoal::cluster
