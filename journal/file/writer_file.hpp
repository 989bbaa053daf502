#pragma once
// The file in which the file log notes the writer of a type's journal.

#include <cstdint>
#include <functional>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// `check_writer` for the file log, where `answer` does not accept it.
Result<void> check_file_writer(Storage& storage, const std::string& type, const Writer& own,
                               OtherTopics answer);

// Checks who has written the type's journal, and notes that `own` does from now on.
// Requires: the type has its directory there.
Result<void> register_writer(Storage& storage, const std::string& type, const Writer& own, OtherTopics answer,
                             const std::function<std::uint64_t()>& random);
// The writer that has opened the type last. Nobody where none is known.
Writer read_writer(Storage& storage, const std::string& type);

}  // namespace shoal::journal
