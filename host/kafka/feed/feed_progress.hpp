#pragma once
// This file formats the progress of feeding a CSV file into Kafka, and shows the progress on stderr.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace shoal::kafka {

struct FeedProgress {
  std::string topic;
  std::uint64_t records = 0;  // the records sent so far
  double elapsed_seconds = 0;
  std::optional<std::uint64_t> records_max;  // the limit on the records to send, if any
  std::optional<double> file_fraction;       // 0..1: how much of the file has been read
  std::string issue;                         // a problem with the broker; empty if there is none
};

// Returns a text such as "flights: 12,000 records, 4,000/s, 44 %, 4 s left". The progress is the fraction of
// the record limit or the fraction of the file, whichever is greater. The time left is elapsed * (1 -
// progress) / progress.
std::string feed_progress_text(const FeedProgress& progress);

// Formats a number with thousands separators, as in "12,345,678".
std::string with_thousands(std::uint64_t number);

// A status line on stderr. In a terminal the line is overwritten in place; otherwise a new line is printed
// every few seconds. The first line appears after one interval. The class is not thread-safe.
class ProgressLine {
 public:
  ProgressLine();

  // True if the line should be updated, so that the caller formats a text only then.
  bool due(std::chrono::steady_clock::time_point now) const { return now >= next_; }
  void show(const std::string& text, std::chrono::steady_clock::time_point now);
  // Prints the final text and ends the line.
  void finish(const std::string& text) const;

 private:
  bool terminal_;
  std::chrono::steady_clock::duration interval_;
  std::chrono::steady_clock::time_point next_{};
};

}  // namespace shoal::kafka
