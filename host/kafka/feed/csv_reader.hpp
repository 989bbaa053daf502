#pragma once
// CsvReader parses CSV according to RFC 4180: a header, commas, quoted fields with doubled quotes and
// newlines, and LF or CRLF. A byte order mark is skipped. The reader does no I/O itself; a callback supplies
// the bytes.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

// The reader is not thread-safe, and must not be used after an error. Errors begin with `name:line:`, and
// name the line on which the row or its unclosed quote begins.
class CsvReader {
 public:
  // Fills the start of the buffer, and returns 0 at the end.
  using Fill = std::function<Result<std::size_t>(std::span<char>)>;

  // A longer row is an error. Without this limit, one missing quote would read the rest of the file into
  // memory.
  static constexpr std::size_t row_bytes_max = 1024 * 1024;

  CsvReader(std::string name, Fill fill);

  // Reads the first row. Requires: called once, before next().
  Result<void> read_header();
  const std::vector<std::string>& columns() const { return columns_; }

  // Returns false at the end. Empty lines are skipped; every other row must have as many fields as the
  // header.
  Result<bool> next();
  // The row's fields, unquoted. Valid until the next call of next().
  std::span<const std::string_view> fields() const { return fields_; }
  // The one-based line on which the row begins.
  std::uint64_t line() const { return row_line_; }

 private:
  enum class State { field_start, plain, quoted, quote_closed };
  enum class Step { more, row_end };

  Result<bool> read_row();
  Result<void> skip_byte_order_mark();
  Result<bool> fill();
  void take_run();
  Result<void> check_row_bound() const;
  Result<Step> take(char character);
  Result<Step> take_outside_quotes(char character);
  Result<bool> finish_at_end();
  void end_field();
  void end_row();
  Error error_at(std::uint64_t line, const std::string& text) const;

  std::string name_;
  Fill fill_;
  std::vector<char> buffer_;
  std::size_t position_ = 0;  // the index of the next character in buffer_
  std::size_t filled_ = 0;    // the number of valid characters in buffer_
  bool ended_ = false;

  State state_ = State::field_start;
  bool carriage_return_held_ = false;  // the last character was a CR, which ends the row only if LF follows
  std::uint64_t line_ = 1;
  std::uint64_t row_line_ = 1;
  std::uint64_t quote_line_ = 1;
  std::string row_;  // the fields' text, one after another
  std::vector<std::size_t> field_ends_;
  std::vector<std::string_view> fields_;
  std::vector<std::string> columns_;
};

}  // namespace shoal::kafka
