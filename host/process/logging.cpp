#include "host/process/logging.hpp"

#include <fmt/core.h>
#include <spdlog/details/null_mutex.h>
#include <spdlog/details/os.h>
#include <spdlog/formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "host/process/log_line.hpp"
#include "host/process/log_writer.hpp"

namespace shoal::process {
namespace {

constexpr std::chrono::seconds last_lines_timeout{2};

// This is process-wide, like spdlog's default logger.
std::atomic<bool> writes_json{false};

std::string line_of_format(const LogEvent& event) {
  return writes_json ? json_log_line(event) : text_log_line(event);
}

std::string_view level_name(spdlog::level::level_enum level) {
  switch (level) {
    case spdlog::level::trace:
    case spdlog::level::debug:
      return "debug";
    case spdlog::level::info:
      return "info";
    case spdlog::level::warn:
      return "warning";
    default:
      return "error";
  }
}

// Formats a message from the log writer itself in the configured log format.
std::string own_line(std::string_view level, const std::string& text) {
  return line_of_format({std::chrono::system_clock::now(), level, spdlog::details::os::thread_id(), text});
}

std::string lost_line(std::uint64_t lines) {
  return own_line(
      "warning",
      fmt::format("{} log lines were dropped here: stderr was not read in time, or could not be written",
                  lines));
}

// The writer is never destroyed, because its thread may be blocked forever on a pipe that nobody reads.
LogWriter& writer() {
  static LogWriter& only = *new LogWriter({.lost_line = lost_line});
  return only;
}

// Each logging thread formats its own lines, so the sink needs no mutex.
class WriterSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
 private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t line;
    formatter_->format(message, line);
    writer().put({line.data(), line.size()});
  }
  void flush_() override { await_log(); }
};

class LineFormatter final : public spdlog::formatter {
 public:
  void format(const spdlog::details::log_msg& message, spdlog::memory_buf_t& destination) override {
    const std::string line =
        line_of_format({std::chrono::time_point_cast<std::chrono::system_clock::duration>(message.time),
                        level_name(message.level),
                        message.thread_id,
                        {message.payload.data(), message.payload.size()}});
    destination.append(line.data(), line.data() + line.size());
  }

  std::unique_ptr<spdlog::formatter> clone() const override { return std::make_unique<LineFormatter>(); }
};

}  // namespace

void start_logging(const config::Log& log) {
  auto logger = std::make_shared<spdlog::logger>("shoal", std::make_shared<WriterSink>());
  logger->set_formatter(std::make_unique<LineFormatter>());
  logger->set_error_handler([](const std::string& what) {
    writer().put(own_line("error", fmt::format("a log line was dropped: {}", what)));
  });
  spdlog::set_default_logger(std::move(logger));
  change_logging(log);
}

void change_logging(const config::Log& log) {
  writes_json = log.format == "json";
  spdlog::default_logger_raw()->set_level(spdlog::level::from_str(log.level));
}

void log_audit(std::string_view line) {
  const std::shared_ptr<spdlog::logger> logger = spdlog::default_logger_raw()->clone("audit");
  logger->set_level(spdlog::level::info);
  logger->info("{}", line);
}

bool await_log() { return writer().flush(last_lines_timeout); }

std::uint64_t log_lines_lost() { return writer().lost(); }

}  // namespace shoal::process
