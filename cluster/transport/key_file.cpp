#include "cluster/transport/key_file.hpp"

#include <algorithm>

#include "shoal/base/files.hpp"

namespace shoal::transport {

Result<std::string> read_key_file(const std::filesystem::path& path) {
  return read_text_file(path, key_file_bytes_max, FileKind::any);
}

std::vector<FileLine> lines_of(std::string_view text) {
  constexpr std::string_view blanks = " \t\r";
  std::vector<FileLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    FileLine words{number, {}};
    for (;;) {
      line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
      if (line.empty()) break;
      words.words.push_back(line.substr(0, line.find_first_of(blanks)));
      line.remove_prefix(words.words.back().size());
    }
    if (!words.words.empty() && words.words[0][0] != '#') lines.push_back(std::move(words));
  }
  return lines;
}

Error line_error(const std::filesystem::path& path, std::size_t line, std::string_view problem) {
  return error(ErrorCode::bad_config, "{}:{}: {}", path.string(), line, problem);
}

}  // namespace shoal::transport
