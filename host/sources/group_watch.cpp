#include "host/sources/group_watch.hpp"

namespace shoal::sources {

namespace {

// An operator who has set offsets looks at the status some time later.
constexpr int reset_timeout = 10;

}  // namespace

bool GroupWatch::look(std::span<const Found> all, Clock::time_point now) {
  std::size_t set = 0;
  const Found* first_set = nullptr;
  bool has_foreign = false;
  for (const Found& found : all) {
    const auto note = read_commit_note(found.note);
    if (note && note->run == options_.run) continue;
    has_foreign = true;
    if (note && (note->has_ended || (options_.is_member && options_.is_member(note->run)))) continue;
    if (!note) {
      if (set++ == 0) first_set = &found;
      continue;
    }
    others_.try_emplace(note->run, Other{text_of_host(*note, found), now}).first->second.seen = now;
  }
  if (first_set != nullptr) reset_ = Other{text_of_reset(*first_set, set), now};
  std::erase_if(others_, [&](const auto& other) { return now - other.second.seen > options_.timeout; });
  if (reset_ && now - reset_->seen > reset_timeout * options_.timeout) reset_.reset();
  return has_foreign;
}

std::vector<std::string> GroupWatch::warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [run, other] : others_) warnings.push_back(other.text);
  if (reset_) warnings.push_back(reset_->text);
  return warnings;
}

std::string GroupWatch::text_of_host(const CommitNote& other, const Found& found) const {
  return "host " + other.node + " (process " + std::to_string(other.process) + " on " + other.machine +
         ") reads " + found.partition + " as group " + options_.group +
         ", too: each record is done by both hosts; stop one of them, or make them one cluster "
         "(cluster.seeds), which shares the partitions";
}

std::string GroupWatch::text_of_reset(const Found& found, std::size_t count) const {
  const std::string what = (count == 1 ? "the offset of " + found.partition
                                       : "offsets of " + std::to_string(count) + " partitions, " +
                                             found.partition + " among them,") +
                           " in group " + options_.group;
  const std::string how = found.next ? " was set to " + std::to_string(found.next->value) : " was deleted";
  return what +
         (count == 1   ? how
          : found.next ? " were set"
                       : " were deleted") +
         " while this host reads: it has committed its own again; " +
         (options_.is_durable ? "where a durable type goes on its journal decides, not the group"
                              : "to read from another offset stop the host first, then set it");
}

}  // namespace shoal::sources
