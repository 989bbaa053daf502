#include "host/command/scaffold/connection.hpp"

#include <fmt/core.h>

#include <cctype>

#include "host/config/secrets.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::command {
namespace {

bool names_a_file(const std::string& key, const std::string& value) {
  return key.ends_with("_file") || key.ends_with("_path") || (key.ends_with(".location") && value != "probe");
}

// Any HTTP header may carry a credential.
bool is_secret_setting(const std::string& key, const std::string& value) {
  return config::is_secret_key(key) || key.starts_with("headers.") || config::contains_password(value) ||
         config::mask_urls(value) != value;
}

std::string variable_of(const std::string& path) {
  std::string variable = "SHOAL_";
  for (const char character : path) {
    const auto capital = static_cast<char>(std::toupper(static_cast<unsigned char>(character)));
    variable += character == '.' ? "__" : std::string(1, capital);
  }
  return variable;
}

}  // namespace

std::string toml_string(const std::string& text) {
  return config::write_toml(config::Value{text, {}, {}, {}});
}

Connection connection_of(const ConnectionOptions& options, const std::filesystem::path& registry_module,
                         const std::filesystem::path& base, Secrets secrets) {
  Connection connection;
  const auto add = [&](const std::string& written, const std::string& table, const std::string& key,
                       const std::string& value) {
    if (names_a_file(key, value)) {
      connection.toml += fmt::format("{} = {}\n", written, toml_string((base / value).lexically_normal()));
    } else if (secrets == Secrets::omit && is_secret_setting(key, value)) {
      const std::string& variable = connection.secret_variables.emplace_back(variable_of(table + key));
      connection.toml += fmt::format("# {} is a secret: set {}.\n", written, variable);
    } else {
      connection.toml += fmt::format("{} = {}\n", written, key.ends_with("_ms") ? value : toml_string(value));
    }
  };
  connection.toml = fmt::format("[kafka]\nbootstrap_servers = {}\n", toml_string(options.bootstrap_servers));
  // The quotes are needed because one property's name can be a prefix of another's.
  for (const auto& [key, value] : options.client)
    add("client." + config::write_toml_key(key), "kafka.client.", key, value);
  if (options.registry_url.empty()) return connection;
  connection.toml += fmt::format("\n[[modules]]\npath = {}\n", toml_string(registry_module));
  add("config.url", "modules.0.config.", "url", options.registry_url);
  for (const auto& [key, value] : options.registry) add("config." + key, "modules.0.config.", key, value);
  return connection;
}

}  // namespace shoal::command
