#include "host/features/tracing/collector.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cctype>
#include <sstream>

#include "host/config/collector_url.hpp"
#include "host/config/secret_files.hpp"
#include "host/features/tracing/otlp.hpp"
#include "shoal/base/files.hpp"

namespace shoal::tracing {
namespace {

constexpr std::size_t ca_file_bytes_max = 16 * 1024 * 1024;

Result<management::HttpHeaders> read_headers(const std::filesystem::path& file) {
  management::HttpHeaders headers;
  if (file.empty()) return headers;
  const Result<std::string> text = config::read_secret_file(file);
  if (!text) return error(ErrorCode::bad_config, "tracing.headers_file: {}", text.error().message);
  const auto is_of_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  };
  const auto is_control = [](unsigned char c) { return std::iscntrl(c) != 0 && c != '\t'; };
  std::istringstream lines(text.value());
  std::string line;
  for (int number = 1; std::getline(lines, line); ++number) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.empty()) continue;
    const std::string name = line.substr(0, line.find(':'));
    if (name.empty() || name == line || !std::ranges::all_of(name, is_of_name) ||
        std::ranges::any_of(line, is_control)) {
      return error(ErrorCode::bad_config,
                   "tracing.headers_file: line {} of {} must have the form 'Name: value'", number,
                   file.string());
    }
    headers.emplace_back(name, line.substr(name.size() + 1));
  }
  return headers;
}

}  // namespace

Result<void> Collector::check_files() const {
  SHOAL_TRYV(read_headers(settings_.headers_file));
  if (settings_.ca_file.empty() || read_text_file(settings_.ca_file, ca_file_bytes_max)) return success();
  return error(ErrorCode::bad_config, "tracing.ca_file: {} must be a readable PEM file",
               settings_.ca_file.string());
}

Collector::Outcome Collector::send(std::string_view request) {
  auto headers = read_headers(settings_.headers_file);  // they may have been rotated
  if (!headers) return {headers.error().message, std::chrono::seconds(0)};
  const config::CollectorUrl url = *config::read_collector_url(settings_.endpoint);
  management::ClientOptions options;
  options.host = url.address.host;
  options.port = url.address.port;
  options.timeout = std::chrono::milliseconds(settings_.timeout_ms);
  options.uses_tls = url.uses_tls;
  options.ca_file = settings_.ca_file;
  options.body_type = "application/x-protobuf";
  options.kept_connection = &connection_;
  options.headers = std::move(headers.value());
  const auto reply = management::http_call(options, "POST", url.path, request);
  if (!reply) return {management::without_advice(reply.error()), std::chrono::seconds(0)};
  const unsigned status = reply.value().status;
  if (status / 100 == 2) return {.rejected_spans = rejected_spans(reply.value().body)};
  Outcome outcome{fmt::format("POST {} was answered with HTTP status {}", url.path, status)};
  // OTLP forbids retries after any other status.
  if (status == 429 || (status >= 502 && status <= 504))
    outcome.retry_after = std::chrono::seconds(reply.value().retry_after_seconds);
  return outcome;
}

}  // namespace shoal::tracing
