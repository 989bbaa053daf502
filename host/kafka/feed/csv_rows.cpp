#include "host/kafka/feed/csv_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "shoal/base/shell_word.hpp"

namespace shoal::kafka {
namespace {

constexpr std::size_t columns_shown_bytes_max = 1'000;

std::string missing_key_text(const std::vector<std::string>& columns, const std::string& key_column) {
  const std::string names = fmt::to_string(fmt::join(columns, ", "));
  const std::size_t at =
      names.find(key_column) == std::string::npos ? std::string::npos : names.find_first_of(";\t|");
  const std::string advice =
      at == std::string::npos
          ? "correct --key, or remove any title above the row that names the columns"
          : fmt::format("add --delimiter {}", names[at] == '\t' ? "tab" : shell_word(names.substr(at, 1)));
  return fmt::format("there is no key column \"{}\" among the columns {}: {}", key_column,
                     names.substr(0, columns_shown_bytes_max), advice);
}

}  // namespace

CsvRows::CsvRows(CsvInput input, std::string name, char delimiter)
    : input_(std::move(input)),
      reader_(
          std::move(name), [this](std::span<char> buffer) { return input_.read(buffer); }, delimiter) {}

Result<std::unique_ptr<CsvRows>> CsvRows::open(const std::filesystem::path& file,
                                               const std::string& key_column, char delimiter) {
  SHOAL_TRY(input, CsvInput::open(file));
  std::unique_ptr<CsvRows> rows{new CsvRows{std::move(input), file.string(), delimiter}};
  CsvReader& reader = rows->reader_;
  SHOAL_TRYV(reader.read_header());
  std::vector<std::string> columns = reader.columns();
  auto encoder = CsvRowEncoder::create(columns);
  if (!encoder) return reader.row_error(encoder.error().message);
  rows->encoder_.emplace(std::move(encoder.value()));
  const auto place = std::find(columns.begin(), columns.end(), key_column);
  if (place == columns.end()) return reader.row_error(missing_key_text(columns, key_column));
  rows->key_index_ = static_cast<std::size_t>(place - columns.begin());
  std::sort(columns.begin(), columns.end());
  if (const auto twice = std::adjacent_find(columns.begin(), columns.end()); twice != columns.end())
    return reader.row_error(fmt::format("two columns are named \"{}\": rename or remove one", *twice));
  return rows;
}

Result<std::optional<CsvRecord>> CsvRows::next() {
  SHOAL_TRY(found, reader_.next());
  if (!found) {
    return std::optional<CsvRecord>{};
  }
  const auto json = encoder_->encode(reader_.fields());
  if (!json) return reader_.row_error(json.error().message);
  CsvRecord record{std::nullopt, json.value(), reader_.line()};
  if (const auto key = reader_.fields()[key_index_]; !is_null_field(key)) {
    record.key = key;
  }
  return std::optional{record};
}

std::optional<double> CsvRows::file_fraction() const {
  if (input_.bytes_size() == 0) {
    return std::nullopt;
  }
  return static_cast<double>(input_.bytes_read()) / static_cast<double>(input_.bytes_size());
}

}  // namespace shoal::kafka
