#pragma once
// A CommitNote is the metadata that a host attaches to its Kafka offset commits. Through the note, two hosts
// that commit to the same consumer group can detect each other, although neither joins the group.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::sources {

struct CommitNote {
  std::uint64_t run = 0;  // random for each start of the host; in a cluster, the member's uid
  std::uint32_t process = 0;
  std::string machine;
  std::string node;        // the host's node.name setting
  bool has_ended = false;  // the host shut down gracefully, so its commit is no conflict

  bool operator==(const CommitNote&) const = default;
};

// Formats the note as "shoal RUN reads|ended PROCESS MACHINE NODE", with RUN in hexadecimal.
std::string text_of(const CommitNote& note);
// Returns nullopt if the text was not written by a Shoal host.
std::optional<CommitNote> read_commit_note(std::string_view text);

}  // namespace shoal::sources
