#pragma once
// PausedSources decides which sources an operator's pauses apply to. A pause is stored as the source's name,
// and as NAME@STREAM for what the source reads. If the source is renamed, the pause follows its streams. The
// class is not thread-safe.

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::engine {

class PausedSources {
 public:
  using Streams = std::map<std::string, std::vector<std::string>>;  // by the source's name

  static constexpr char separator = '@';  // no source's name has it
  static std::string name_in(const std::string& entry) { return entry.substr(0, entry.find(separator)); }

  std::set<std::string> entries;  // as they are stored

  // Sets the application's sources. One that is removed keeps its pause, because it stops only later.
  void follow(Streams streams) {
    if (streams != streams_) former_ = std::exchange(streams_, std::move(streams));
  }

  // Returns the names of the paused sources, which may include those that the application lacks.
  std::set<std::string> names() const {
    std::set<std::string> paused;
    for (const std::string& entry : entries) paused.merge(paused_by(entry));
    return paused;
  }

  // These two return the entries to add or to remove for the sources.
  std::vector<std::string> to_pause(std::vector<std::string> sources) const {
    for (const auto& [name, streams] : streams_) {
      if (std::ranges::count(sources, name) == 0) continue;
      for (std::size_t i = 0; i < std::min(streams.size(), stored_streams_max); ++i)
        sources.push_back(name + separator + streams[i]);
    }
    return sources;
  }
  std::vector<std::string> to_resume(const std::vector<std::string>& sources) const {
    std::set<std::string> found(sources.begin(), sources.end());
    for (const std::string& entry : entries) {
      const std::set<std::string> paused = paused_by(entry);
      if (std::ranges::any_of(sources, [&](const std::string& name) { return paused.contains(name); }))
        found.insert(entry);
    }
    return {found.begin(), found.end()};
  }

 private:
  static constexpr std::size_t stored_streams_max = 4;

  static bool reads(const Streams::value_type& source, const std::string& entry) {
    const std::size_t at = entry.find(separator);
    return at != std::string::npos && std::ranges::count(source.second, entry.substr(at + 1)) > 0;
  }

  // The sources that read the entry's stream, or only its own one if that still does.
  std::set<std::string> readers_of(const std::string& entry) const {
    const auto own = streams_.find(name_in(entry));
    if (own != streams_.end() && reads(*own, entry)) return {own->first};
    std::set<std::string> readers;
    for (const auto& source : streams_) {
      if (reads(source, entry)) readers.insert(source.first);
    }
    for (const auto& source : former_) {
      if (reads(source, entry) && !streams_.contains(source.first)) readers.insert(source.first);
    }
    return readers;
  }

  // An entry whose stream nobody reads goes with the other entries of its name.
  std::set<std::string> paused_by(const std::string& entry) const {
    const std::string name = name_in(entry);
    std::set<std::string> paused = readers_of(entry);
    if (!paused.empty()) return paused;
    for (const std::string& other : entries) {
      if (name_in(other) == name) paused.merge(readers_of(other));
    }
    return paused.empty() ? std::set{name} : paused;
  }

  Streams streams_;
  Streams former_;  // those of the application before
};

}  // namespace shoal::engine
