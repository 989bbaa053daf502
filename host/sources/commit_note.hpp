#pragma once
// CommitNote: what a host writes beside the offsets that it commits (Kafka's metadata of an offset), so that
// another host which commits to the same group learns of it. Nobody joins the group for that. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::sources {

struct CommitNote {
  std::uint64_t run = 0;  // random, of this start of the host; of a member its uid
  std::uint32_t process = 0;
  std::string machine;
  std::string node;        // its node.name
  bool has_ended = false;  // the host has stopped in order: nothing follows from it

  bool operator==(const CommitNote&) const = default;
};

// "shoal RUN reads|ended PROCESS MACHINE NODE", the run in hexadecimal.
std::string text_of(const CommitNote& note);
// None where no host wrote it.
std::optional<CommitNote> read_commit_note(std::string_view text);

}  // namespace shoal::sources
