#pragma once
// The file in which the file log records the writer of a type's journal.

#include <cstdint>
#include <functional>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// Runs `check_writer` against the recorded writer, unless `answer` is `accept`.
Result<void> check_file_writer(Storage& storage, const std::string& type, const Writer& own,
                               OtherTopics answer);

// Checks the recorded writer, and then records `own` in its place.
// Requires: the type's directory exists.
Result<void> register_writer(Storage& storage, const std::string& type, const Writer& own, OtherTopics answer,
                             const std::function<std::uint64_t()>& random);
// Returns the writer that opened the type last, or an empty one if none is known.
Writer read_writer(Storage& storage, const std::string& type);

}  // namespace shoal::journal
