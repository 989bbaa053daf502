#include "host/http/local_token.hpp"

#include <sodium.h>

#include <system_error>

#include "host/http/request_guard.hpp"
#include "host/http/token_file.hpp"
#include "shoal/base/files.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t local_token_bytes_max = 256;

// A client has another working directory.
std::filesystem::path absolute_if_possible(const std::filesystem::path& file) {
  std::error_code failed;
  const std::filesystem::path absolute = std::filesystem::absolute(file, failed);
  return failed ? file : absolute;
}

}  // namespace

LocalToken::LocalToken(const std::filesystem::path& file, std::string_view address)
    : file_(absolute_if_possible(file)), token_(fmt::format("{}@{}", generate_token(), address)) {}

Result<void> LocalToken::store() const {
  const std::lock_guard lock(mutex_);
  if (!is_stored_) SHOAL_TRYV(replace_file(file_, token_ + "\n"));
  is_stored_ = true;
  return success();
}

bool LocalToken::is_in(std::string_view authorization) const {
  const std::string_view given = bearer_token(authorization);
  return given.size() == token_.size() && ::sodium_memcmp(given.data(), token_.data(), given.size()) == 0;
}

std::optional<StoredToken> read_local_token(const std::filesystem::path& file, std::uint16_t port) {
  const Result<std::string> text = read_text_file(file, local_token_bytes_max);
  if (!text) return std::nullopt;
  const std::string token = text.value().substr(0, text.value().find('\n'));
  const std::size_t at = token.find('@');
  if (at == std::string::npos || !is_generated_token(token.substr(0, at))) return std::nullopt;
  const std::string address = token.substr(at + 1);
  if (!address.ends_with(fmt::format(":{}", port)) || !names_us(address)) return std::nullopt;
  return StoredToken{token, address.substr(0, address.rfind(':'))};
}

}  // namespace shoal::management
