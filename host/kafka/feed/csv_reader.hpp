#pragma once
// CsvReader reads CSV with a header row, by means of libcsv. Rows end with LF, CRLF or CR. Blanks around a
// field are dropped unless they are quoted, and so is a byte order mark. The reader does no I/O itself; a
// callback supplies the bytes.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

struct csv_parser;

namespace shoal::kafka {

// The reader is not thread-safe, and must not be used after an error. Errors begin with `name:line:`.
class CsvReader {
 public:
  // Fills the start of the buffer, and returns 0 at the end.
  using Fill = std::function<Result<std::size_t>(std::span<char>)>;

  // A longer row is an error. Without this limit, one missing quote would read the rest of the file into
  // memory.
  static constexpr std::size_t row_bytes_max = 1024 * 1024;

  CsvReader(std::string name, Fill fill, char delimiter = ',');

  // Reads the first row that is not empty. Unnamed columns at its end, which spreadsheets add, are dropped.
  // Requires: called once, before next().
  Result<void> read_header();
  const std::vector<std::string>& columns() const { return columns_; }

  // Returns false at the end. Rows whose fields are all empty are skipped; every other row must have as many
  // fields as the header.
  Result<bool> next();
  // The row's fields, unquoted. Valid until the next call of next().
  std::span<const std::string_view> fields() const { return fields_; }
  // The one-based line on which the row begins.
  std::uint64_t line() const { return row_line_; }
  // Returns an error about that row.
  Error row_error(std::string_view text) const { return error_at(row_line_, text); }

 private:
  struct Free {
    void operator()(csv_parser* parser) const;
  };

  Result<bool> read_row();
  Result<void> read_any_row();
  Result<void> fill();
  Result<void> parse_to_line_end();
  static void take_field(void* text, std::size_t size, void* reader);
  static void end_row(int, void* reader);
  Error error_at(std::uint64_t line, std::string_view text) const;

  std::string name_;
  Fill fill_;
  std::unique_ptr<csv_parser, Free> parser_;
  std::vector<char> buffer_;
  std::string_view unparsed_;  // the rest of buffer_
  bool has_input_ended_ = false;
  bool follows_carriage_return_ = false;

  std::uint64_t line_ = 1;
  std::uint64_t row_line_ = 1;
  std::uint64_t field_line_ = 1;
  std::size_t row_bytes_ = 0;  // as written in the file
  bool has_row_ended_ = false;
  std::string row_;  // the fields' text, one after another
  std::vector<std::size_t> field_ends_;
  std::vector<std::string_view> fields_;
  std::vector<std::string> columns_;
  std::size_t header_field_count_ = 0;
};

}  // namespace shoal::kafka
