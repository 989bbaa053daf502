#include "host/engine/turns/crash_list.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace shoal::engine {

namespace {

bool is_crash_in(const Crash& crash, TypeNumber type, std::string_view file) {
  return crash.type == type && crash.verdict != CrashVerdict::rolled_back && crash.file == file;
}

}  // namespace

bool CrashList::merge(const Crash& crash) {
  if (const auto known = std::ranges::find(crashes_, crash.process, &Crash::process);
      known != crashes_.end()) {
    const Crash before = *known;  // NOLINT(performance-unnecessary-copy-initialization): *known changes
    known->verdict = std::max(known->verdict, crash.verdict);
    known->is_unparked = known->is_unparked || crash.is_unparked;
    known->is_resumed = known->is_resumed || crash.is_resumed;
    return *known != before;
  }
  const auto order = [](const Crash& one) { return std::pair(one.unix_ms, one.process); };
  crashes_.insert(std::ranges::upper_bound(crashes_, order(crash), {}, order), crash);
  if (crashes_.size() > crashes_max) crashes_.erase(crashes_.begin());
  return has(crash.process);
}

bool CrashList::merge_encoded(std::string_view bytes) {
  journal::FieldReader reader(bytes);
  while (!reader.at_end()) {
    const Crash crash = take_crash(reader);
    if (reader.ok()) merge(crash);
  }
  return reader.ok();
}

std::string CrashList::encode() const {
  std::string bytes;
  for (const Crash& crash : crashes_) bytes += encode_crash(crash);
  return bytes;
}

bool CrashList::has(std::uint64_t process) const {
  return std::ranges::find(crashes_, process, &Crash::process) != crashes_.end();
}

std::uint32_t CrashList::count_of_entity(const Crash& crash) const {
  return static_cast<std::uint32_t>(std::ranges::count_if(crashes_, [&crash](const Crash& other) {
    return is_crash_in(other, crash.type, crash.file) && !other.is_unparked && other.entity == crash.entity;
  }));
}

bool CrashList::parks_entity(const Crash& crash) const {
  if (crash.is_unparked || crash.precedes_entity() || crash.verdict == CrashVerdict::rolled_back)
    return false;
  return !crash.turn.has_message() || count_of_entity(crash) >= crashes_to_park;
}

Suspension CrashList::suspension(TypeNumber type, std::string_view file, std::string_view member) const {
  Suspension found = Suspension::none;
  std::vector<const Crash*> window;
  for (const Crash& crash : crashes_) {
    if (!is_crash_in(crash, type, file) || crash.is_resumed) continue;
    window.push_back(&crash);
    if (window.size() > crashes_to_suspend) window.erase(window.begin());
    if (window.size() < crashes_to_suspend || crash.unix_ms - window.front()->unix_ms > crash_window_ms)
      continue;
    if (std::ranges::count(window, crash.member, &Crash::member) < std::ssize(window))
      return Suspension::everywhere;
    if (crash.member == member) found = Suspension::on_member;
  }
  return found;
}

void CrashList::unpark(TypeNumber type, std::string_view entity) {
  for (Crash& crash : crashes_) {
    if (crash.type == type && crash.entity == entity) crash.is_unparked = true;
  }
}

void CrashList::resume(TypeNumber type) {
  for (Crash& crash : crashes_) {
    if (crash.type == type) crash.is_resumed = true;
  }
}

}  // namespace shoal::engine
