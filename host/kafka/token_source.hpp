#pragma once
// These functions get an OAUTHBEARER token from `kafka.token_file` or `kafka.token_command`. [any-thread]

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

struct Token {
  bool has_expired() const { return expiry && *expiry <= std::chrono::system_clock::now(); }

  std::string value;
  std::optional<std::chrono::sys_seconds> expiry{};  // known only for a JWT
};

// Accepts one bearer token (RFC 6750, section 2.1) of up to 64 KiB that has not expired, with optional white
// space around it. The error completes a sentence about the text, and never quotes it.
Result<Token> parse_token(std::string_view text);

// Reads the file, or runs the command. The command is killed after `timeout`, or once `goes_on` returns
// false. The error never contains a token. Requires: `kafka.has_token_source()`.
Result<Token> fetch_token(const config::Kafka& kafka, std::chrono::milliseconds timeout,
                          const std::function<bool()>& goes_on);

}  // namespace shoal::kafka
