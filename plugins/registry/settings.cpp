#include "settings.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/units.hpp"
#include "shoal/errors.hpp"

namespace shoal::registry {
namespace {

constexpr std::streamsize secret_bytes_max = 64 * 1024;

void require_setting(bool is_valid, const std::string& key, const std::string& rule) {
  if (!is_valid) throw ConfigError("config key '" + key + "' " + rule);
}

// Opening a named pipe would block.
bool is_readable_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored) && std::ifstream(path).is_open();
}

bool is_one_line(const std::string& text) { return text.find_first_of("\r\n") == std::string::npos; }

bool is_registry_url(const std::string& url) {
  return (url.starts_with("http://") || url.starts_with("https://")) &&
         url.find_first_of("?#") == std::string::npos;
}

}  // namespace

void Settings::validate() const {
  require_setting(url.find('@') == std::string::npos, "url",
                  "must not contain credentials: set username and password");
  require_setting(!urls().empty() && std::ranges::all_of(urls(), is_registry_url), "url",
                  "must be the schema registry's http:// or https:// URL, or several with commas between");
  require_setting(detail::parse_timeout_ms(timeout) > 0, "timeout",
                  "must be a duration of 1ms to 1d, such as \"5s\"");
  require_setting(!password || !password_path, "password", "conflicts with password_path: remove one");
  require_setting(!token || !token_path, "token", "conflicts with token_path: remove one");
  require_setting(!username || !(token || token_path), "username", "conflicts with a token: remove one");
  require_setting(username.has_value() == (password || password_path), "username",
                  "must be set together with password or password_path");
  require_setting(certificate_file || !key_file, "key_file", "needs certificate_file");
  require_setting(is_one_line(token.value_or("")), "token", "must not contain line breaks");
  for (const auto& [name, value] : headers)
    require_setting(is_one_line(name + value), "headers", "must not contain line breaks");
  const auto require_file = [](const std::optional<std::string>& path, const std::string& key) {
    require_setting(!path || is_readable_file(*path), key,
                    "must name a readable file; the path is relative to the host's working directory");
  };
  require_file(password_path, "password_path");
  require_file(token_path, "token_path");
  require_file(ca_file, "ca_file");
  require_file(certificate_file, "certificate_file");
  require_file(key_file, "key_file");
}

std::vector<std::string> Settings::urls() const {
  std::string spaced = url;
  std::ranges::replace(spaced, ',', ' ');
  std::istringstream words(spaced);
  std::vector<std::string> parts;
  for (std::string word; words >> word;) parts.push_back(word.substr(0, word.find_last_not_of('/') + 1));
  return parts;
}

std::optional<std::string> Settings::read_secret() const {
  const std::optional<std::string>& path = username ? password_path : token_path;
  if (!path) return username ? password : token;
  std::string text(secret_bytes_max, '\0');
  std::ifstream file;
  if (is_readable_file(*path)) file.open(*path);
  text.resize(static_cast<std::size_t>(file.read(text.data(), secret_bytes_max).gcount()));
  text = std::string(detail::without_byte_order_mark(text));
  text.erase(text.find_last_not_of("\r\n") + 1);
  if (!text.empty() && file.eof() && is_one_line(text) && text.find('\0') == std::string::npos) return text;
  throw Retry("the schema registry's credentials cannot be read: " + *path +
              " must be a file with one line of UTF-8");
}

}  // namespace shoal::registry
