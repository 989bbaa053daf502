#pragma once
// edit_document writes a Document into an application's file that a user maintains. [any-thread]

#include <filesystem>
#include <string>
#include <string_view>

#include "host/config/document.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

// Returns the text with only the keys and tables changed in which it differs from `wanted`, and with all its
// comments. The order of the elements makes no difference. `name` and `directory` are as for `read_document`.
// Errors: those of `read_document` for the text; failed if the result would not be read as `wanted`.
Result<std::string> edit_document(std::string_view text, const Document& wanted, const std::string& name,
                                  const std::filesystem::path& directory = {});

}  // namespace shoal::config
