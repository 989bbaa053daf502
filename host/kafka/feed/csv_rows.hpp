#pragma once
// CsvRows reads a CSV file as a stream of keyed JSON records, by combining CsvInput, CsvReader and
// CsvRowEncoder.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "host/kafka/feed/csv_input.hpp"
#include "host/kafka/feed/csv_json.hpp"
#include "host/kafka/feed/csv_reader.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

struct CsvRecord {
  std::optional<std::string_view> key;  // empty if the key column is null
  std::string_view json;
  std::uint64_t line = 0;  // where the row begins in the file
};

// Not thread-safe. Errors begin with the file and, if applicable, the line.
class CsvRows {
 public:
  // Reads the header. If the key column is missing, the error lists the existing columns.
  static Result<std::unique_ptr<CsvRows>> open(const std::filesystem::path& file,
                                               const std::string& key_column, char delimiter = ',');

  // Returns the next row, or nullopt at the end. The string views are valid until the next call.
  Result<std::optional<CsvRecord>> next();

  // The fraction of the file that has been read; nullopt if its size is unknown.
  std::optional<double> file_fraction() const;

 private:
  CsvRows(CsvInput input, std::string name, char delimiter);

  CsvInput input_;
  CsvReader reader_;
  std::optional<CsvRowEncoder> encoder_;
  std::size_t key_index_ = 0;
};

}  // namespace shoal::kafka
