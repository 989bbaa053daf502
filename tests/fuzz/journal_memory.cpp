// A host's memory of its journal, and the journal's notes: whatever is accepted survives being encoded again.
#include "journal/crc32c.hpp"
#include "journal/hex.hpp"
#include "journal/kafka/kafka_catalog.hpp"
#include "journal/log_memory.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  journal::LogMemory memory;
  memory.merge(input);
  memory.merge(std::string(input) + journal::hex(journal::crc32c(input), 8));
  journal::LogMemory again;
  require(again.merge(memory.encode()) && again.encode() == memory.encode(), "a memory comes back");
  journal::Notes notes;
  journal::apply_note_record(notes, "first", input);
  if (notes.empty()) return;
  journal::apply_note_record(notes, "second", journal::note_record(notes["first"]));
  require(notes["first"] == notes["second"], "a note comes back");
}

}  // namespace shoal::fuzz
