#pragma once
// project_text computes what the placeholders in template/ stand for, given a sample of a topic.

#include <map>
#include <string>
#include <vector>

#include "host/command/scaffold/language.hpp"
#include "host/command/scaffold/topic_profile.hpp"
#include "host/kafka/topic_sample.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

// The replacement of each placeholder, such as "@name@".
using Placeholders = std::map<std::string, std::string>;

struct ProjectText {
  Placeholders placeholders;
  std::string summary;  // one sentence about the sample
  std::vector<std::string> warnings;
  bool uses_connect = false;  // the source needs the module `connect`
};

// Without `id_fields`, the keys are the ids. Fails if the records are not recognized, or have no ids.
Result<ProjectText> project_text(const kafka::TopicSample& sample, const Language& language,
                                 const std::vector<std::string>& id_fields, const FormatCalls& formats);

}  // namespace shoal::command
