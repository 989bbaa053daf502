#include "host/config/secrets.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "host/config/references.hpp"

namespace shoal::config {
namespace {

constexpr std::array<std::string_view, 12> secret_parts = {
    "password", "passwd",      "passphrase", "secret",    "token",  "credential",
    "key.pem",  "private.key", "api.key",    "sasl.jaas", "apikey", "oauthbearer.config"};

// The name of librdkafka's in-memory private key is a prefix of harmless keys, so it must match exactly.
constexpr std::string_view secret_whole = "ssl.key";

// Managed Kafka services use an API key as the user name.
constexpr std::array<std::string_view, 14> credential_endings = {"password",
                                                                 "passwd",
                                                                 "passphrase",
                                                                 "secret",
                                                                 "token",
                                                                 "credentials",
                                                                 "apikey",
                                                                 "api.key",
                                                                 "private.key",
                                                                 "secret.key",
                                                                 "secret.access.key",
                                                                 "key.pem",
                                                                 "oauthbearer.config",
                                                                 "sasl.username"};

std::string normalized(std::string_view key) {
  std::string name{key};
  std::ranges::transform(name, name.begin(), [](char c) {
    if (c == '_' || c == '-') return '.';
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  return name;
}

enum class Owner { host, module };

// Masks a string whose key is not known to be secret.
std::string masked_text(std::string_view key, const std::string& text, Owner owner) {
  if (owner == Owner::host) return mask_urls(text);
  const bool is_path = key.ends_with("_file") && text.find(':') == std::string::npos;
  return is_path || text.empty() ? text : std::string{secret_mask};
}

void mask_in_place(std::string_view key, Value& value, Owner owner) {
  if (owner == Owner::module && referenced_name(value) != nullptr) return;
  if (is_secret_key(key) && (owner == Owner::module || !std::holds_alternative<List>(value.data))) {
    value.data = std::string{secret_mask};
  } else if (auto* text = std::get_if<std::string>(&value.data)) {
    *text = masked_text(key, *text, owner);
  } else if (auto* list = std::get_if<List>(&value.data)) {
    for (Value& element : *list) mask_in_place(key, element, owner);
  } else if (auto* table = std::get_if<Table>(&value.data)) {
    for (auto& [name, member] : *table) mask_in_place(name, member, owner);
  }
}

Value masked_with(std::string_view key, Value value, Owner owner) {
  mask_in_place(key, value, owner);
  return value;
}

// Returns the user information of the URL whose authority begins the text. The last '@' ends it, because a
// password may itself contain an '@'.
std::optional<std::string_view> user_information(std::string_view text) {
  const std::string_view authority = text.substr(0, text.find_first_of("/?# \t\r\n\"'<>,"));
  const std::size_t at = authority.rfind('@');
  return at == std::string_view::npos ? std::nullopt : std::optional(authority.substr(0, at));
}

}  // namespace

bool is_secret_key(std::string_view key) {
  const std::string name = normalized(key);
  // Operators need to see where a secret comes from.
  if (name.ends_with(".location") || name.ends_with(".file") || name.ends_with(".token.endpoint.url"))
    return false;
  return name == secret_whole || std::ranges::any_of(secret_parts, [&](std::string_view part) {
           return name.find(part) != std::string::npos;
         });
}

bool is_credential_key(std::string_view key) {
  const std::string name = normalized(key);
  return std::ranges::any_of(credential_endings, [&](std::string_view end) { return name.ends_with(end); });
}

std::string mask_urls(std::string_view text) {
  std::string shown;
  while (true) {
    const std::size_t scheme_end = text.find("://");
    if (scheme_end == std::string_view::npos) return shown.append(text);
    const std::size_t begin = scheme_end + 3;
    shown.append(text.substr(0, begin));
    text.remove_prefix(begin);
    const auto user = user_information(text);
    if (!user) continue;
    shown.append(secret_mask);
    text.remove_prefix(user->size());
  }
}

bool contains_password(std::string_view text) {
  for (std::size_t at = text.find("://"); at != std::string_view::npos; at = text.find("://", at + 1)) {
    if (user_information(text.substr(at + 3)).value_or("").find(':') != std::string_view::npos) return true;
  }
  return normalized(text).find("password=") != std::string::npos;
}

Value masked(std::string_view key, const Value& value) { return masked_with(key, value, Owner::host); }

Value masked_module_setting(std::string_view key, const Value& value) {
  return masked_with(key, value, Owner::module);
}

}  // namespace shoal::config
