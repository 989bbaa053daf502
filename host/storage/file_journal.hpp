#pragma once
// The Journal in a directory.

#include <filesystem>
#include <memory>

#include "host/storage/journal.hpp"

namespace shoal::control {

std::unique_ptr<Journal> open_file_journal(const config::Config& config);
std::unique_ptr<ApplicationLogs> file_application_logs(std::filesystem::path directory);
// Returns the logs of the entity types. The directory may be missing, or in use by a host.
Result<journal::LogWriters> logs_in(const std::filesystem::path& directory);

}  // namespace shoal::control
