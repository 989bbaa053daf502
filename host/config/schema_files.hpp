#pragma once
// A sink's schema is part of the application, so that only the machine with the application's file needs the
// schema's file.

#include <filesystem>
#include <vector>

#include "host/config/value.hpp"

namespace shoal::config {

// Sets `schema` and `key_schema` in a sink's table to the content of the files that it names, unless they are
// set already. Relative paths start at `base`. If `base` is empty, no file may be read.
void embed_schema_files(Table& sink, const std::filesystem::path& base, std::vector<Problem>& problems);

}  // namespace shoal::config
