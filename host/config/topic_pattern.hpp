#pragma once
// This file validates and matches topic patterns. As in librdkafka, a topic name that begins with `^` is a
// POSIX extended regular expression. The pattern matches a prefix of a topic's name, unless it ends with `$`.

#include <regex.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::config {

bool is_topic_pattern(std::string_view topic);

// Returns the error text for an invalid pattern, or an empty string. Repetition counts in braces and
// back-references are rejected, because they can take unbounded time or memory.
std::string_view topic_pattern_problem(std::string_view pattern);

// A compiled pattern. It is thread-safe.
class TopicPattern {
 public:
  // Requires: the pattern is valid.
  explicit TopicPattern(std::string_view pattern);

  bool matches(const std::string& topic) const;

 private:
  struct Free {
    void operator()(regex_t* expression) const;
  };
  std::unique_ptr<regex_t, Free> expression_;
};

// Whether one of the names or valid patterns selects the topic.
bool selects_topic(const std::vector<std::string>& selectors, const std::string& topic);

}  // namespace shoal::config
