// A list of crashes and a trace note: whatever is accepted survives being encoded again.
#include "host/engine/turns/turn_trace.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  lanes::CrashList list;
  list.merge_encoded(input);
  lanes::CrashList again;
  require(again.merge_encoded(list.encode()) && again.all() == list.all(), "a list comes back");
  for (const lanes::Crash& crash : list.all()) {
    require(lanes::encode_crash(crash).size() <= lanes::crash_bytes_max, "a crash is bounded");
    list.suspends(crash.type, crash.file, crash.member);
  }
  if (const auto note = lanes::TraceNote::decode(input))
    require(note->encode() == input, "a note has one form");
}

}  // namespace shoal::fuzz
