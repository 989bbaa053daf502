#pragma once
// The immutable metadata of a journal directory: its id, and the shard count of each type.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// Returns nothing if there is no journal yet. refused: the file is damaged.
Result<std::optional<JournalId>> read_identity(Storage& storage);

// If several processes create a journal concurrently, one id wins and all of them get it. The id is durable
// once the directory is synced.
Result<JournalId> make_identity(Storage& storage, const std::function<std::uint64_t()>& random);

// Returns nothing if the type has no count yet. Requires: the journal exists. refused: the file is damaged.
Result<std::optional<std::uint32_t>> read_shard_count(Storage& storage, const std::string& type);

// Stores `count` unless the type already has a shard count, and returns the stored one. The count must never
// change, because entities would then map to other shards. Requires: the journal exists. refused: the file is
// damaged.
Result<std::uint32_t> register_shard_count(Storage& storage, const std::string& type, std::uint32_t count,
                                           const std::function<std::uint64_t()>& random);

}  // namespace shoal::journal
