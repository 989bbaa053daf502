#pragma once
// SinkNames maps a host's outputs to their names, and back. An output's name is that of its sink, or
// `dead-letters:TOPIC`. A shard's log identifies an emit's destination by this name.
//
// Outputs are only ever added, because records in flight hold their indexes. A sink that gets another topic
// gets another output, so several outputs may have the same name. The class is a plain value.

#include <cstddef>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/messages/outbox.hpp"
#include "host/engine/turns/sink_format.hpp"

namespace shoal::engine {

class TopicRetention;

// What becomes of the timestamp of an emit that has none of its own. By default it is the turn's event time.
struct SinkTiming {
  bool uses_present = false;
  std::shared_ptr<TopicRetention> retention{};  // if set, an emit that it would delete at once is held
};

class SinkNames {
 public:
  SinkNames() = default;
  // Adds an output for each name, and lets modules emit to all of them.
  SinkNames(std::initializer_list<std::string> sinks) {
    for (const std::string& name : sinks) sinks_.push_back(add(name));
  }

  // Adds an output to which modules cannot emit yet.
  OutputIndex add(std::string name) {
    const auto output = static_cast<OutputIndex>(names_.size());
    newest_[name] = output;
    names_.push_back(std::move(name));
    timings_.emplace_back();
    return output;
  }
  OutputIndex add_dead_letters(const std::string& topic) {
    return add(std::string(dead_letters_prefix) + topic);
  }
  // Sets the outputs to which modules can emit.
  void set_sinks(std::vector<OutputIndex> sinks) {
    sinks_ = std::move(sinks);
    for (const OutputIndex output : sinks_) newest_[names_[output]] = output;
  }

  void set_formats(SinkFormats formats) { formats_ = std::move(formats); }
  void set_timing(OutputIndex output, SinkTiming timing) { timings_[output] = std::move(timing); }

  const SinkFormats& formats() const { return formats_; }
  const SinkTiming& timing(OutputIndex output) const { return timings_[output]; }
  std::size_t size() const { return names_.size(); }
  const std::string& operator[](OutputIndex output) const { return names_[output]; }
  bool is_dead_letters(OutputIndex output) const { return names_[output].starts_with(dead_letters_prefix); }
  const std::vector<OutputIndex>& sinks() const { return sinks_; }

  // Returns the output for a new emit.
  std::optional<OutputIndex> find_sink(std::string_view name) const {
    for (const OutputIndex output : sinks_) {
      if (names_[output] == name) return output;
    }
    return std::nullopt;
  }
  // Returns the output for an emit from a log. For a removed sink, that is the last output that it had.
  std::optional<OutputIndex> find_logged(std::string_view name) const {
    const auto found = newest_.find(name);
    return found == newest_.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  std::vector<std::string> names_;
  std::vector<SinkTiming> timings_;
  std::vector<OutputIndex> sinks_;
  SinkFormats formats_;
  std::map<std::string, OutputIndex, std::less<>> newest_;
};

}  // namespace shoal::engine
