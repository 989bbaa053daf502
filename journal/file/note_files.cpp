#include "journal/file/note_files.hpp"

#include <array>

#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

const std::string notes_directory = "notes";

}  // namespace

Result<Notes> read_notes(Storage& storage) {
  Notes notes;
  SHOAL_TRY(exists, storage.exists(notes_directory));
  if (!exists) return notes;
  SHOAL_TRY(names, storage.list(notes_directory));
  for (const std::string& name : names) {
    SHOAL_TRY(file, storage.open(notes_directory + "/" + name, Access::read));
    std::array<char, 24> text{};
    SHOAL_TRY(size, file->read_at(0, text));
    if (const auto value = parse_number<std::int64_t>({text.data(), size})) notes.emplace(name, *value);
  }
  return notes;
}

Result<void> write_note(Storage& storage, const std::string& name, std::int64_t value) {
  const std::string draft = notes_directory + ".new";
  SHOAL_TRYV(storage.make_directory(notes_directory));
  SHOAL_TRYV(storage.remove(draft));
  SHOAL_TRY(file, storage.create(draft));
  SHOAL_TRYV(file->write_at(0, std::to_string(value)));
  SHOAL_TRYV(file->datasync());
  SHOAL_TRYV(storage.rename(draft, notes_directory + "/" + name));
  SHOAL_TRYV(storage.sync_directory(notes_directory));
  return storage.sync_directory(".");
}

}  // namespace shoal::journal
