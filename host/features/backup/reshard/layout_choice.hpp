#pragma once
// These functions find the types that an import has to reshard, and check their sources. They block.

#include <filesystem>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/features/backup/bookmarks.hpp"
#include "host/features/backup/reshard/layout.hpp"

namespace shoal::backup {

// Verifies all files of the export, and returns the types that the configuration places differently. A
// journal does not record a hashing partitioner, so that is inferred from the ids. Fails with `refused` if a
// file is damaged, or if a type cannot be resharded.
Result<Layouts> choose_layouts(const config::Config& config, const std::filesystem::path& directory,
                               const Manifest& manifest);

// Fails with `refused` if a source that does not forward would have misplaced records, or if the
// topic for the type's exactly-once marks is too small. Warns if a source would forward records.
Result<void> check_partition_counts(const config::Config& config, const Layout& layout,
                                    const Bookmarks& topics, std::vector<std::string>& warnings);

// Fails with `refused` if a key's newer records could overtake the unread ones after the bookmarks, because
// producers place them in another partition.
Result<void> check_backlog(const config::Config& config, const Layout& layout, const Bookmarks& topics,
                           std::span<const Bookmark> bookmarks);

}  // namespace shoal::backup
