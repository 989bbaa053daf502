#pragma once
// These functions read and create the immutable metadata of a journal directory: the journal's id, and the
// shard count of each entity type.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// Returns nullopt if there is no journal yet. Fails with `refused` if the file is damaged.
Result<std::optional<JournalId>> read_identity(Storage& storage);

// Creates the journal's id. If several processes create a journal concurrently, one id wins and all processes
// get that id. The id is durable once the directory is synced.
Result<JournalId> make_identity(Storage& storage, const std::function<std::uint64_t()>& random);

// Returns nullopt if the type has no shard count yet. Fails with `refused` if the file is damaged.
// Requires: the journal exists.
Result<std::optional<std::uint32_t>> read_shard_count(Storage& storage, const std::string& type);

// Stores `count` unless the type already has a shard count, and returns the stored count. The count must
// never change, because entities would then map to other shards. Fails with `refused` if the file is damaged.
// Requires: the journal exists.
// `random` is used to name a temporary file.
Result<std::uint32_t> register_shard_count(Storage& storage, const std::string& type, std::uint32_t count,
                                           const std::function<std::uint64_t()>& random);

}  // namespace shoal::journal
