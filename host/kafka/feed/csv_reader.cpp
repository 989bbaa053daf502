#include "host/kafka/feed/csv_reader.hpp"

#include <csv.h>
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::kafka {
namespace {

constexpr std::size_t buffer_bytes = 64 * 1024;

}  // namespace

void CsvReader::Free::operator()(csv_parser* parser) const {
  csv_free(parser);
  delete parser;
}

CsvReader::CsvReader(std::string name, Fill fill, char delimiter)
    : name_(std::move(name)), fill_(std::move(fill)), parser_(new csv_parser), buffer_(buffer_bytes) {
  csv_init(parser_.get(), CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL);
  csv_set_delim(parser_.get(), static_cast<unsigned char>(delimiter));
}

Result<void> CsvReader::read_header() {
  SHOAL_ASSERT(columns_.empty());
  while (!has_input_ended_ && unparsed_.size() < detail::byte_order_mark.size()) {
    SHOAL_TRYV(fill());
  }
  unparsed_ = detail::without_byte_order_mark(unparsed_);
  SHOAL_TRY(found, read_row());
  if (!found) return error_at(1, "the file is empty: its first row must name the columns");
  header_field_count_ = fields_.size();
  while (fields_.back().empty()) fields_.pop_back();
  columns_.assign(fields_.begin(), fields_.end());
  return success();
}

Result<bool> CsvReader::next() {
  SHOAL_ASSERT(!columns_.empty());
  SHOAL_TRY(found, read_row());
  if (!found) return false;
  if (fields_.size() != header_field_count_)
    return row_error(
        fmt::format("the row has {} fields, the header has {}", fields_.size(), header_field_count_));
  for (; fields_.size() > columns_.size(); fields_.pop_back()) {
    if (!fields_.back().empty())
      return row_error(
          fmt::format("field {} has a value, but its column has no name: name it", fields_.size()));
  }
  return true;
}

Result<bool> CsvReader::read_row() {
  do {
    SHOAL_TRYV(read_any_row());
  } while (has_row_ended_ && row_.empty());
  fields_.clear();
  std::size_t begin = 0;
  for (const std::size_t end : field_ends_) {
    fields_.push_back(std::string_view(row_).substr(begin, end - begin));
    begin = end;
  }
  return !row_.empty();
}

// Leaves has_row_ended_ false at the end of the file.
Result<void> CsvReader::read_any_row() {
  row_.clear();
  field_ends_.clear();
  row_bytes_ = 0;
  row_line_ = field_line_ = line_;
  has_row_ended_ = false;
  while (!has_row_ended_) {
    if (!unparsed_.empty()) {
      SHOAL_TRYV(parse_to_line_end());
    } else if (!has_input_ended_) {
      SHOAL_TRYV(fill());
    } else if (csv_fini(parser_.get(), take_field, end_row, this) != 0) {
      return error_at(field_line_, fmt::format("the quote of field {} never closes", field_ends_.size() + 1));
    } else {
      break;
    }
  }
  return success();
}

// Appends to unparsed_. Requires: that is empty, or is the start of the buffer.
Result<void> CsvReader::fill() {
  SHOAL_TRY(size, fill_(std::span(buffer_).subspan(unparsed_.size())));
  unparsed_ = {buffer_.data(), unparsed_.size() + size};
  has_input_ended_ = size == 0;
  return success();
}

// libcsv gets at most one line at a time, so that it reports at most one row, and that row's line is known.
Result<void> CsvReader::parse_to_line_end() {
  const auto end = std::ranges::find_if(unparsed_, [](char c) { return c == '\n' || c == '\r'; });
  const std::string_view piece = unparsed_.substr(0, static_cast<std::size_t>(end - unparsed_.begin()) + 1);
  unparsed_.remove_prefix(piece.size());
  if (csv_parse(parser_.get(), piece.data(), piece.size(), take_field, end_row, this) != piece.size()) {
    if (const int code = csv_error(parser_.get()); code != CSV_EPARSE)
      return error_at(line_, csv_strerror(code));
    return error_at(
        line_,
        fmt::format("field {} has a stray quote: quote the whole field and double the quotes in it{}",
                    field_ends_.size() + 1, columns_.empty() ? ", or name the file's --delimiter" : ""));
  }
  if (end != piece.end() && !(follows_carriage_return_ && piece == "\n")) ++line_;
  follows_carriage_return_ = piece.ends_with('\r');
  row_bytes_ += piece.size();
  if (row_bytes_ > row_bytes_max)
    return row_error("the row is longer than 1 MiB: check that its quotes are closed");
  return success();
}

void CsvReader::take_field(void* text, std::size_t size, void* reader) {
  auto& self = *static_cast<CsvReader*>(reader);
  self.row_.append(static_cast<const char*>(text), size);
  self.field_ends_.push_back(self.row_.size());
  self.field_line_ = self.line_;
}

void CsvReader::end_row(int, void* reader) { static_cast<CsvReader*>(reader)->has_row_ended_ = true; }

Error CsvReader::error_at(std::uint64_t line, std::string_view text) const {
  return error(ErrorCode::invalid_argument, "{}:{}: {}", name_, line, text);
}

}  // namespace shoal::kafka
