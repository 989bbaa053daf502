#pragma once
// A token file lists the access tokens that a host accepts, one on each line: `NAME HASH RIGHT…
// [expires=TIME] [rate=N]`. Empty lines and lines that start with `#` are ignored. A name may have several
// tokens, so that one can replace another.
//
// A token is `shoal_` and 32 random bytes in hexadecimal. HASH is the BLAKE2b-256 (RFC 7693) of that text, in
// hexadecimal. The token itself is stored nowhere.

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "host/http/rights.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

struct TokenEntry {
  std::size_t line = 0;  // counted from 1
  std::string hash;      // 64 lowercase hexadecimal digits
  Caller caller;
};

// Fails with `bad_config` and the line's number. An error never quotes the line.
Result<std::vector<TokenEntry>> parse_tokens(std::string_view text, const std::filesystem::path& path);
// Also fails if the file cannot be read, or if every user may write it.
Result<std::vector<TokenEntry>> read_tokens(const std::filesystem::path& path);

// These two functions replace the file atomically, keep its owner and mode, and may run concurrently.
// `add_token` creates the file if necessary, and returns the new token.
Result<std::string> add_token(const std::filesystem::path& path, const Caller& caller);
// Removes the name's tokens except for the `keep` newest, and returns how many it removed. Fails with
// `not_found` if the name has no token.
Result<std::size_t> remove_tokens(const std::filesystem::path& path, std::string_view name, std::size_t keep);

// These return a new random token, and whether a text has the form of one.
std::string generate_token();
bool is_generated_token(std::string_view text);
// Returns the token in an Authorization header (RFC 6750), which is empty for any other scheme.
std::string_view bearer_token(std::string_view authorization);

// Replaces whatever looks like a token, or like a large part of one, with `shoal_***`.
std::string mask_tokens(std::string text);

// The tokens that a running host accepts. [any-thread]
class TokenFile {
 public:
  // Fails with `bad_config` and the next step.
  static Result<std::shared_ptr<TokenFile>> open(std::filesystem::path path);
  explicit TokenFile(std::filesystem::path path) : path_(std::move(path)) {}

  // Reads the file again. If that fails, the previous tokens stay valid.
  Result<void> refresh();
  // Returns the holder of the token in an Authorization header (RFC 6750), or null if the token is unknown or
  // has expired.
  std::shared_ptr<const Caller> authenticate(std::string_view authorization) const;
  // Like `authenticate`, but also finds an expired token.
  std::shared_ptr<const Caller> identify(std::string_view authorization) const;
  // Returns the holder of the expired token that `authenticate` has rejected last, or null if that was before
  // `since`.
  std::shared_ptr<const Caller> expired_caller(std::chrono::steady_clock::time_point since) const;

 private:
  const std::filesystem::path path_;
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<const Caller>, std::less<>> by_hash_;
  mutable std::shared_ptr<const Caller> expired_caller_;
  mutable std::chrono::steady_clock::time_point expired_call_at_;
};

}  // namespace shoal::management
