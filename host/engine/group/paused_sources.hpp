#pragma once
// PausedSources decides which sources an operator's pauses apply to. A pause is stored as the source's name,
// and as NAME@STREAM, where STREAM identifies what the source reads. The second entry pauses the source again
// if it is renamed. The class is not thread-safe.

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::engine {

class PausedSources {
 public:
  static constexpr char separator = '@';  // no source's name has it
  static std::string_view name_in(std::string_view entry) { return entry.substr(0, entry.find(separator)); }

  std::set<std::string> entries;               // as they are stored
  std::map<std::string, std::string> streams;  // of the application's sources, by name

  // Returns the names of the paused sources, which may include those that the application lacks.
  std::set<std::string> names() const {
    std::set<std::string> paused;
    for (const std::string& entry : entries) {
      if (name_in(entry) == entry) paused.insert(entry);
      for (const auto& [name, stream] : streams) {
        if (is_inherited(entry, stream)) paused.insert(name);
      }
    }
    return paused;
  }

  // These two return the entries to add or to remove for the sources.
  std::vector<std::string> to_pause(std::vector<std::string> sources) const {
    for (const auto& [name, stream] : streams) {
      if (std::ranges::count(sources, name) > 0) sources.push_back(entry_of(name, stream));
    }
    return sources;
  }
  std::vector<std::string> to_resume(const std::vector<std::string>& sources) const {
    std::set<std::string> found(sources.begin(), sources.end());
    for (const std::string& name : sources) {
      for (const std::string& entry : entries) {
        if (name_in(entry) == name || (streams.contains(name) && is_inherited(entry, streams.at(name))))
          found.insert({entry, std::string(name_in(entry))});
      }
    }
    return {found.begin(), found.end()};
  }

 private:
  static std::string entry_of(const std::string& name, const std::string& stream) {
    return name + separator + stream;
  }
  bool is_inherited(const std::string& entry, const std::string& stream) const {
    const std::string former(name_in(entry));
    return entry == entry_of(former, stream) && !streams.contains(former);
  }
};

}  // namespace shoal::engine
