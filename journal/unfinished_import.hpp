#pragma once
// A journal is marked from before an import's first write until after its last one, so that nobody uses a
// journal that is half filled. The mark holds the id of the export.

#include <string>

#include "shoal/base/result.hpp"

namespace shoal::journal {

// The file log's mark is this file in the journal's directory.
inline constexpr const char* import_file = "import";
// The Kafka log's mark is the topic of this type. The id is the host name in its writer text.
inline constexpr const char* import_type = "_import";

// `mark` is the path of the file, or the topic.
inline Error unfinished_import(ErrorCode code, const std::string& mark) {
  return error(code,
               "an import into the journal has not finished ({} exists): wait for it, or run 'shoal journal "
               "import --config FILE --from DIR' again if it was interrupted",
               mark);
}

}  // namespace shoal::journal
