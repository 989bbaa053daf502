#pragma once
// These functions parse the structured strings in the configuration section [cluster]. A `…_problem` function
// returns the error text that follows the key's name in a message, or an empty string if the input is valid.
// A `read_…` function returns nullopt for invalid input.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::config {

struct HostPort {
  std::string host;  // an IPv6 address without its brackets
  std::uint16_t port = 0;
};

// Parses HOST:PORT or [IPv6]:PORT.
std::optional<HostPort> read_host_port(std::string_view text);

// True for 127.0.0.0/8, ::1 and localhost.
bool is_loopback(std::string_view host);
// True for 0.0.0.0 and ::.
bool is_wildcard(std::string_view host);

// Accepts HOST:PORT, where port 0 picks a free port, or an empty string.
std::string_view bind_problem(std::string_view text);
// Accepts a HOST:PORT that another host can connect to, which excludes wildcards and port 0.
std::string_view address_problem(std::string_view text);
std::string_view address_or_empty_problem(std::string_view text);

// Accepts ROLE=N.
std::string_view role_members_problem(std::string_view text);
std::optional<RoleMembers> read_role_members(std::string_view text);

}  // namespace shoal::config
