#include "host/kafka/token_source.hpp"

#include <sodium.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "host/api/issue_text.hpp"
#include "host/config/secret_files.hpp"
#include "host/config/secrets.hpp"
#include "host/process/child_process.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t token_bytes_max = 64 * 1024;
constexpr std::size_t token_bytes_min = 32;  // a word of an error message that is this long may be a token
constexpr std::size_t quoted_bytes_max = 300;
constexpr double expiry_seconds_max = 4e9;
constexpr std::string_view token_characters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~+/=";

std::string_view without_space(std::string_view text) {
  constexpr std::string_view space = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(space)));
  return text.substr(0, text.find_last_not_of(space) + 1);
}

// Returns the claim `exp` if the token is a JWT (RFC 7519).
std::optional<std::chrono::sys_seconds> expiry_of(std::string_view token) {
  if (std::ranges::count(token, '.') != 2) return std::nullopt;
  token = token.substr(0, token.rfind('.')).substr(token.find('.') + 1);
  std::string text(token.size(), '\0');
  std::size_t size = 0;
  if (sodium_base642bin(reinterpret_cast<unsigned char*>(text.data()), text.size(), token.data(),
                        token.size(), "=", &size, nullptr, sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0)
    return std::nullopt;
  text.resize(size);
  const nlohmann::json claims = nlohmann::json::parse(text, nullptr, false);
  const auto expiry = claims.find("exp");
  if (expiry == claims.end() || !expiry->is_number()) return std::nullopt;
  const double seconds = std::clamp(expiry->get<double>(), 0.0, expiry_seconds_max);
  return std::chrono::sys_seconds(std::chrono::seconds(static_cast<std::int64_t>(seconds)));
}

// Returns the last line of a command's stderr, without the words that may be a token.
std::string last_line(std::string_view errors, std::string_view output) {
  errors = without_space(errors);
  errors.remove_prefix(errors.rfind('\n') + 1);
  std::string line;
  while (!errors.empty() && line.size() < quoted_bytes_max) {
    const std::string_view word =
        errors.substr(0, std::max<std::size_t>(errors.find_first_not_of(token_characters), 1));
    const bool is_path = word.starts_with('/') && word.size() < quoted_bytes_max;
    const bool is_secret =
        (word.size() >= token_bytes_min && !is_path) || (!output.empty() && word.ends_with(output));
    line += is_secret ? config::secret_mask : word.front() < ' ' || word.front() > '~' ? "?" : word;
    errors.remove_prefix(word.size());
  }
  return line;
}

Result<std::string> output_of(const std::vector<std::string>& command, std::chrono::milliseconds timeout,
                              const std::function<bool()>& goes_on) {
  // The shell searches PATH, and separates stderr from stdout.
  std::vector<std::string> arguments{"sh", "-c", fmt::format(R"(exec "$@" 2>&{})", process::channel_in_child),
                                     "sh"};
  arguments.insert(arguments.end(), command.begin(), command.end());
  const auto started = process::ChildProcess::start("/bin/sh", std::move(arguments));
  if (!started)
    return error(ErrorCode::failed, "kafka.token_command cannot start: {}", started.error().message);
  process::ChildProcess& child = *started.value();
  child.set_timeout(timeout);
  std::string_view unsent;
  std::string output;
  std::string errors;
  process::ChildStep step;
  while (!step.ending && !step.is_late && goes_on()) {
    step = child.exchange(unsent, errors, output, std::chrono::milliseconds(20));
    // More than `token_bytes_max` is kept, so that a longer output is refused instead of truncated.
    for (std::string* text : {&output, &errors})
      text->erase(0, text->size() - std::min(text->size(), 2 * token_bytes_max));
  }
  if (step.ending && child.has_succeeded()) return output;
  const std::string line = last_line(errors, without_space(output));
  return error(
      ErrorCode::failed, "kafka.token_command {}{}{}",
      step.ending ? "ended " + *step.ending : fmt::format("did not end within {} ms", timeout.count()),
      line.empty() ? "" : ": ", line);
}

}  // namespace

Result<Token> parse_token(std::string_view text) {
  if (text.size() > token_bytes_max) return error(ErrorCode::invalid_argument, "is longer than 64 KiB");
  text = without_space(text);
  if (text.empty()) return error(ErrorCode::invalid_argument, "is empty");
  if (text.find_first_not_of(token_characters) != std::string_view::npos)
    return error(ErrorCode::invalid_argument, "is not a single token, without quotes, JSON or other text");
  Token token{std::string(text), expiry_of(text)};
  if (!token.has_expired()) return token;
  const std::chrono::milliseconds expiry = token.expiry->time_since_epoch();
  return error(ErrorCode::invalid_argument, "is a token that expired at {}",
               management::utc_text(expiry.count()));
}

Result<Token> fetch_token(const config::Kafka& kafka, std::chrono::milliseconds timeout,
                          const std::function<bool()>& goes_on) {
  const bool is_file = !kafka.token_file.empty();
  SHOAL_TRY(text, is_file ? config::read_secret_file(kafka.token_file)
                          : output_of(kafka.token_command, timeout, goes_on));
  Result<Token> token = parse_token(text);
  if (token) return token;
  return error(ErrorCode::failed, "{} {}",
               is_file ? "the content of " + kafka.token_file.string() : "the output of kafka.token_command",
               token.error().message);
}

}  // namespace shoal::kafka
