#pragma once
// These functions add the options that many commands share. A function with a result returns the object that
// its options fill.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "host/api/parameters.hpp"
#include "host/api/promotion.hpp"
#include "host/command/client.hpp"
#include "host/command/command.hpp"
#include "host/command/configuration.hpp"

namespace shoal::command {

// This timeout exceeds the 35 s for which a host waits for the cluster's shard coordinator. After that wait,
// the host reports whether a change may have been applied.
inline constexpr std::chrono::seconds coordinator_timeout{40};

// Sets the client's token from SHOAL_TOKEN or SHOAL_TOKEN_FILE, if one of them is set, and the user who
// may receive it from SHOAL_HOST_USER.
Result<void> take_token(const Process& process, Client& client);

// Adds --management, --url, --ca-file and --timeout, and takes the token from the environment.
Client& add_connection(const Command& command, std::chrono::seconds timeout = client_timeout_default);
// Like `add_connection`, and adds --format.
Client& add_client(const Command& command, std::chrono::seconds timeout = client_timeout_default);
void add_format(const Command& command, Format& format);
// Adds --config and --set.
ConfigSource& add_config(const Command& command);
Watch& add_watch(const Command& command);
// Adds --follow and --limit.
Watch& add_follow(const Command& command, std::size_t& limit);
// Adds --share, --steps and --hold.
void add_canary(const Command& command, std::uint32_t& share, management::Promotion& promotion);
// Adds the positional argument `type`.
void add_entity_type(const Command& command, std::string& type);
// Adds the positional arguments `type` and `id`.
void add_entity(const Command& command, management::EntityPath& entity);

using Assignments = std::map<std::string, std::string>;
// Adds a repeatable KEY=VALUE option. The last value of a key wins.
Option add_assignments(const Command& command, const std::string& name, Assignments& slot,
                       const std::string& doc);

}  // namespace shoal::command
