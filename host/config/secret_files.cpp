#include "host/config/secret_files.hpp"

#include <fmt/core.h>

#include <utility>

#include "host/config/secrets.hpp"
#include "shoal/base/files.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::config {
namespace {

constexpr std::string_view secret_file_suffix = "_file";
constexpr std::size_t secret_bytes_max = 1024 * 1024;

Error bad_secret_file(const std::filesystem::path& path, std::string_view problem) {
  return error(ErrorCode::bad_config, "{} {}", path.string(), problem);
}

Result<Value> secret_named_by(const Value& value, const std::filesystem::path& base, SecretFiles files) {
  const auto* path = std::get_if<std::string>(&value.data);
  if (path == nullptr || path->empty()) return error(ErrorCode::bad_config, "it must be the path of a file");
  Value secret{
      std::string{secret_mask}, value.origin, value.key_origin, {}, (base / *path).lexically_normal()};
  if (files == SecretFiles::skip) return secret;
  SHOAL_TRY(text, read_secret_file(secret.secret_file));
  secret.data = std::move(text);
  return secret;
}

}  // namespace

std::string_view secret_of_file_key(std::string_view key) {
  if (!key.ends_with(secret_file_suffix)) return {};
  key.remove_suffix(secret_file_suffix.size());
  return is_credential_key(key) ? key : std::string_view{};
}

Result<std::string> read_secret_file(const std::filesystem::path& path) {
  Result<std::string> read = read_text_file(path, secret_bytes_max);
  if (!read)
    return error(ErrorCode::bad_config, "{}: check the path and its permissions", read.error().message);
  std::string text = std::move(read).value();
  // Blank lines at the end are dropped. Blanks on the last line are not, since a password may end with one.
  text = text.substr(0, text.find_first_of("\r\n", text.find_last_not_of(" \t\r\n") + 1));
  if (text.empty()) return bad_secret_file(path, "is empty: write the secret into it");
  if (!detail::is_utf8(text) || text.find('\0') != std::string::npos)
    return bad_secret_file(
        path, "is not UTF-8 text: save it as UTF-8, or encode a binary secret, for example in Base64");
  return text;
}

void resolve_secret_files(Value& value, const std::filesystem::path& base, SecretFiles files,
                          std::vector<Problem>& problems) {
  if (auto* list = std::get_if<List>(&value.data)) {
    for (Value& element : *list) resolve_secret_files(element, base, files, problems);
  }
  auto* table = std::get_if<Table>(&value.data);
  if (table == nullptr) return;
  Table resolved;
  for (auto& [key, member] : *table) {
    const std::string name{secret_of_file_key(key)};
    if (name.empty()) {
      resolve_secret_files(member, base, files, problems);
      resolved.emplace(key, std::move(member));
    } else if (table->contains(name)) {
      problems.push_back(
          {member.key_origin, fmt::format("'{}' and '{}' are both set: remove one", name, key)});
    } else if (auto secret = secret_named_by(member, base, files)) {
      resolved.emplace(name, std::move(secret).value());
    } else {
      problems.push_back({member.origin, fmt::format("'{}': {}", key, secret.error().message)});
    }
  }
  *table = std::move(resolved);
}

}  // namespace shoal::config
