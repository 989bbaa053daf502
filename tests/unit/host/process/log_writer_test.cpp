// Goal: nobody who logs waits for what is behind the descriptor; every line is written or counted, and the
// count stands where the lines are missing. Method: pipes that are read late, /dev/full, a closed pipe.
#include "host/process/log_writer.hpp"

#include <fcntl.h>
#include <gtest/gtest.h>

#include <csignal>
#include <thread>

namespace shoal::process {
namespace {

using namespace std::chrono_literals;

constexpr auto long_enough = 60s;

std::string lost_line(std::uint64_t lines) { return "lost " + std::to_string(lines) + "\n"; }
std::string numbered(int number) { return std::to_string(number) + std::string(90, ' ') + "\n"; }

struct Pipe {
  Pipe() { EXPECT_EQ(::pipe2(ends, O_CLOEXEC), 0); }
  ~Pipe() {
    ::close(ends[0]);
    ::close(ends[1]);
  }
  int reader() const { return ends[0]; }
  int writer() const { return ends[1]; }
  int ends[2] = {-1, -1};
};

// All lines up to and with "end".
std::vector<std::string> read_lines(int fd) {
  std::vector<std::string> lines(1);
  char bytes[4096];
  while (true) {
    const ssize_t size = ::read(fd, bytes, sizeof bytes);
    if (size <= 0) return lines;
    for (const char byte : std::string_view(bytes, static_cast<std::size_t>(size))) {
      if (byte != '\n') {
        lines.back().push_back(byte);
      } else if (lines.back() == "end") {
        return lines;
      } else {
        lines.emplace_back();
      }
    }
  }
}

// Reads what the lines say: numbers from 0 on, and how many are missing in between.
void expect_all_accounted_for(const std::vector<std::string>& lines, int count, std::uint64_t lost) {
  int next = 0;
  std::uint64_t text = 0;
  for (std::size_t i = 0; i + 1 < lines.size(); ++i) {
    if (lines[i].starts_with("lost ")) {
      text += std::stoull(lines[i].substr(5));
      next += std::stoi(lines[i].substr(5));
    } else {
      ASSERT_EQ(std::stoi(lines[i]), next++);
    }
  }
  EXPECT_EQ(next, count);
  EXPECT_EQ(text, lost);
}

TEST(LogWriter, ABurstIsWholeWhereSomebodyReads) {
  const Pipe pipe;
  // As somebody may have set it who shares the descriptor.
  ASSERT_EQ(::fcntl(pipe.writer(), F_SETFL, O_NONBLOCK), 0);
  std::vector<std::string> lines;
  std::thread reader([&] { lines = read_lines(pipe.reader()); });
  LogWriter log({pipe.writer(), 4 * 1024 * 1024, lost_line});
  constexpr int count = 20'000;
  for (int i = 0; i < count; ++i) log.put(numbered(i));
  log.put("end\n");
  reader.join();
  EXPECT_EQ(log.lost(), 0U);
  expect_all_accounted_for(lines, count, 0);
}

TEST(LogWriter, LinesAreLostWhereNobodyReadsAndTheirCountStandsInTheirPlace) {
  const Pipe pipe;
  LogWriter log({pipe.writer(), 100'000, lost_line});
  constexpr int count = 20'000;
  for (int i = 0; i < count; ++i) log.put(numbered(i));
  EXPECT_GT(log.lost(), 0U);
  EXPECT_FALSE(log.flush(1ms));
  std::vector<std::string> lines;
  std::thread reader([&] { lines = read_lines(pipe.reader()); });
  EXPECT_TRUE(log.flush(long_enough));
  log.put("end\n");
  reader.join();
  expect_all_accounted_for(lines, count, log.lost());
}

TEST(LogWriter, WhatTheDescriptorRefusesIsCountedAndSaidWhenItGoesOn) {
  const int fd = ::open("/dev/full", O_WRONLY | O_CLOEXEC);
  LogWriter log({fd, 100'000, lost_line});
  for (int i = 0; i < 3; ++i) log.put(numbered(i));
  EXPECT_TRUE(log.flush(long_enough));
  EXPECT_EQ(log.lost(), 3U);
  const Pipe pipe;
  ASSERT_EQ(::dup3(pipe.writer(), fd, O_CLOEXEC), fd);
  log.put(numbered(3));
  log.put("end\n");
  expect_all_accounted_for(read_lines(pipe.reader()), 4, 3);
  ::close(fd);
}

TEST(LogWriter, AClosedPipeIsNotTheEnd) {
  const auto handler = std::signal(SIGPIPE, SIG_IGN);
  Pipe pipe;
  ::close(std::exchange(pipe.ends[0], -1));
  LogWriter log({pipe.writer(), 100'000, lost_line});
  log.put(numbered(0));
  EXPECT_TRUE(log.flush(long_enough));
  EXPECT_EQ(log.lost(), 1U);
  std::signal(SIGPIPE, handler);
}

}  // namespace
}  // namespace shoal::process
