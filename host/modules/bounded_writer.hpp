#pragma once
// BoundedWriter is a shoal_writer that collects a module's output as text, up to a limit. A chunk that would
// exceed the limit is rejected entirely, with TOO_LARGE. The writer is not thread-safe, and cannot be copied
// or moved because the module holds its address during the call.

#include <cstddef>
#include <string>
#include <string_view>

#include "shoal/abi/base.h"

namespace shoal::modules {

inline constexpr std::size_t error_bytes_max = 4'096;  // the limit for a module's error text

class BoundedWriter {
 public:
  explicit BoundedWriter(std::size_t bytes_max) : bytes_max_(bytes_max) {}
  BoundedWriter(const BoundedWriter&) = delete;
  BoundedWriter& operator=(const BoundedWriter&) = delete;

  // The result is valid as long as this object exists.
  const shoal_writer* abi() const { return &abi_; }
  std::string_view text() const { return text_; }
  void clear() { text_.clear(); }

 private:
  static shoal_status write(void* state, shoal_bytes chunk);

  std::size_t bytes_max_;
  std::string text_;
  shoal_writer abi_{sizeof(shoal_writer), 0, this, &BoundedWriter::write};
};

}  // namespace shoal::modules
