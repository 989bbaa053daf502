#pragma once
// The loopback key protects a cluster that has no keys configured. All hosts of one user share its file,
// which the first of them creates. [any-thread]

#include <filesystem>

#include "cluster/transport/shared_key.hpp"
#include "cluster/version.hpp"
#include "shoal/base/result.hpp"

namespace shoal::node {

// From this version on, no member lacks the key.
inline constexpr cluster::Version loopback_key_version = 4;

// Returns $HOME if it belongs to this user, and otherwise prefers the user database, so that `sudo` does not
// leave root's files in another user's home. The result is empty if neither names a directory.
std::filesystem::path home_directory();

// Reads `home`/.shoal/loopback.key, after creating it if it is missing. Any number of processes may do so at
// once. Fails with bad_config and the next step.
Result<transport::SharedKey> loopback_key(const std::filesystem::path& home);

}  // namespace shoal::node
