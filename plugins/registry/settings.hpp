#pragma once
// The module's `config` table. docs/guide/schema-registry.md describes the keys.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "shoal/fields.hpp"

namespace shoal::registry {

enum class UnknownSchemas { wait, refuse };
SHOAL_ENUM(UnknownSchemas, wait, refuse)

struct Settings {
  // Throws ConfigError, which never quotes a value.
  void validate() const;
  // The parts of `url`, without trailing slashes.
  std::vector<std::string> urls() const;
  // The password or the token, if there is one. Throws Retry if its file cannot be read.
  std::optional<std::string> read_secret() const;

  std::string url;
  std::optional<std::string> username, password, password_path, token, token_path;
  std::optional<std::string> ca_file, certificate_file, key_file, key_password;
  std::string proxy;
  std::map<std::string, std::string> headers;
  std::string timeout = "5s";
  UnknownSchemas unknown_schemas = UnknownSchemas::wait;
  std::map<std::string, std::string> protobuf_messages;  // by subject
  std::map<std::string, std::string> key_fields;         // by subject
  SHOAL_FIELDS(Settings, url, username, password, password_path, token, token_path, ca_file, certificate_file,
               key_file, key_password, proxy, headers, timeout, unknown_schemas, protobuf_messages,
               key_fields)
  SHOAL_DEFAULTED(Settings, url, proxy, headers, timeout, unknown_schemas, protobuf_messages, key_fields)
};

}  // namespace shoal::registry
