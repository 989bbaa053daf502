#pragma once
// move_ledgers distributes the positions, watermarks, dead letters and crashes of a resharded type (see
// README.md).

#include <span>

#include "host/features/backup/reshard/moved_tells.hpp"

namespace shoal::backup {

// `former` has the type's exported logs, at least one. `first` is the sequence number at which its new logs
// begin. Lowers the bookmarks of the partitions whose records are read again. Fails with `refused` if
// something cannot be moved.
Result<void> move_ledgers(const Layout& layout, std::span<ShardLedgers* const> former,
                          const MovedTells& tells, journal::Sequence first, std::span<Bookmark> bookmarks,
                          Additions& additions);

}  // namespace shoal::backup
