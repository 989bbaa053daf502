#pragma once
// A LocalToken admits its holder to a port without tokens, like the host's own user. It serves clients whose
// user the host cannot see, such as those in a sandbox. The host stores it in a private file, and a refusal
// names that file in the header `local_token_header`. [any-thread]
//
// The token is `shoal_HEX@IP:PORT`, and is valid only at that address, until the server stops. A client sends
// it nowhere else, so a server that names some other file, or has taken over the port, gains nothing.

#include <cstdint>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::management {

inline constexpr const char* local_token_header = "Shoal-Token-File";  // its value is percent-encoded

class LocalToken {
 public:
  // Requires: this process is listening at `address`.
  LocalToken(const std::filesystem::path& file, std::string_view address);

  // Writes the file, unless that has already succeeded.
  Result<void> store() const;
  // Whether an Authorization header has the token.
  bool is_in(std::string_view authorization) const;
  const std::filesystem::path& file() const { return file_; }

 private:
  const std::filesystem::path file_;
  const std::string token_;
  mutable std::mutex mutex_;  // guards `is_stored_`
  mutable bool is_stored_ = false;
};

struct StoredToken {
  std::string token;
  std::string host;  // the loopback address at which it is valid
};

// Returns nullopt unless the file is readable, and has a local token for that port.
std::optional<StoredToken> read_local_token(const std::filesystem::path& file, std::uint16_t port);

}  // namespace shoal::management
