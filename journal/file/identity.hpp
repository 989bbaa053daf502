#pragma once
// The identity of a journal, which never changes: which one a directory is, and how many shards each type has
// in it.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// None: there is no journal yet. refused: the file is damaged.
Result<std::optional<JournalId>> read_identity(Storage& storage);

// Of several that make a journal at once, one gives the name, and all get it. It is there for good once the
// directory is synced.
Result<JournalId> make_identity(Storage& storage, const std::function<std::uint64_t()>& random);

// None: it has none in this journal yet. Requires: there is a journal. refused: the file is damaged.
Result<std::optional<std::uint32_t>> read_shard_count(Storage& storage, const std::string& type);

// How many shards the type has in this journal: as many as the first who asked wanted. With another number
// its entities would be looked for in other shards. Requires: there is a journal. refused: the file is
// damaged.
Result<std::uint32_t> register_shard_count(Storage& storage, const std::string& type, std::uint32_t count,
                                           const std::function<std::uint64_t()>& random);

}  // namespace shoal::journal
