#pragma once
// These functions keep a journal's notes in its directory, each in a file.

#include <cstdint>
#include <string>

#include "journal/file/storage.hpp"
#include "journal/notes.hpp"

namespace shoal::journal {

// A damaged note is left out.
Result<Notes> read_notes(Storage& storage);
// Replaces the note atomically and durably. Requires: no other process writes a note.
Result<void> write_note(Storage& storage, const std::string& name, std::int64_t value);

}  // namespace shoal::journal
