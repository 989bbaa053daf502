#pragma once
// CommitNote: the offset metadata that a host attaches to its commits. It lets another host that commits to
// the same group detect it, without either joining the group. Pure.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::sources {

struct CommitNote {
  std::uint64_t run = 0;  // random for each start of the host; a member's uid
  std::uint32_t process = 0;
  std::string machine;
  std::string node;        // its node.name
  bool has_ended = false;  // the host shut down gracefully, so this is no conflict

  bool operator==(const CommitNote&) const = default;
};

// "shoal RUN reads|ended PROCESS MACHINE NODE", the run in hexadecimal.
std::string text_of(const CommitNote& note);
// Returns nullopt if the text was not written by a host.
std::optional<CommitNote> read_commit_note(std::string_view text);

}  // namespace shoal::sources
