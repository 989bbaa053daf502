// A list of crashes and a trace note: whatever is accepted survives being encoded again.
#include "host/engine/turns/turn_trace.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  engine::CrashList list;
  list.merge_encoded(input);
  engine::CrashList again;
  require(again.merge_encoded(list.encode()) && again.all() == list.all(), "a list comes back");
  for (const engine::Crash& crash : list.all()) {
    require(engine::encode_crash(crash).size() <= engine::crash_bytes_max, "a crash is bounded");
    list.suspends(crash.type, crash.file, crash.member);
  }
  if (const auto note = engine::TraceNote::decode(input))
    require(note->encode() == input, "a note has one form");
}

}  // namespace shoal::fuzz
