#include "host/sources/crashed_records.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <system_error>

namespace shoal::sources {

namespace {

constexpr std::int64_t day_s = 24 * 60 * 60;
constexpr std::size_t lines_max = 1'000;  // only the most recent lines are kept

struct Line {
  std::string text;
  CrashedRecord record;
};

// Returns nullopt for a line that is older than a day, or that was truncated by a crash or a full disk.
std::optional<Line> read_line(const std::string& text, std::int64_t now_s) {
  std::istringstream words(text);
  std::int64_t time_s = 0;
  Line line{text, {}};
  words >> time_s >> line.record.offset.value >> line.record.partition.value >> line.record.topic;
  if (!words || !words.eof() || time_s <= now_s - day_s) return std::nullopt;
  return line;
}

std::vector<Line> read_lines(const std::filesystem::path& file, std::int64_t now_s) {
  std::vector<Line> lines;
  std::ifstream in(file);
  for (std::string text; std::getline(in, text);) {
    if (auto line = read_line(text, now_s)) lines.push_back(std::move(*line));
  }
  if (lines.size() > lines_max) lines.erase(lines.begin(), lines.end() - lines_max);
  return lines;
}

// If the write fails, the file keeps its previous contents.
void write_lines(const std::filesystem::path& file, const std::vector<Line>& lines) {
  std::filesystem::path beside = file;
  beside += ".new";
  std::ofstream out(beside, std::ios::trunc);
  for (const Line& line : lines) out << line.text << '\n';
  out.close();
  std::error_code ignored;
  if (out) std::filesystem::rename(beside, file, ignored);
}

}  // namespace

CrashedRecords::CrashedRecords(const std::filesystem::path& file, std::int64_t now_s) {
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return;
  const std::vector<Line> lines = read_lines(file, now_s);
  write_lines(file, lines);
  for (const Line& line : lines) {
    const CrashedRecord& one = line.record;
    auto same = std::ranges::find_if(records_, [&one](const CrashedRecord& other) {
      return other.topic == one.topic && other.partition == one.partition && other.offset == one.offset;
    });
    if (same == records_.end()) same = records_.insert(same, one);
    ++same->count;
  }
  std::ranges::sort(records_, {}, &CrashedRecord::offset);
}

std::vector<CrashedRecord> CrashedRecords::of(std::string_view topic, Partition partition) const {
  std::vector<CrashedRecord> found;
  std::ranges::copy_if(records_, std::back_inserter(found), [&](const CrashedRecord& record) {
    return record.topic == topic && record.partition == partition;
  });
  return found;
}

}  // namespace shoal::sources
