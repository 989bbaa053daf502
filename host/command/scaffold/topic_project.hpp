#pragma once
// topic_project does the I/O of `shoal new --from-topic`: it samples the topic, and runs the module
// `registry` in this process. [main]

#include <chrono>
#include <string>
#include <vector>

#include "host/command/process_context.hpp"
#include "host/command/scaffold/connection.hpp"
#include "host/command/scaffold/project_text.hpp"
#include "shoal/base/result.hpp"

namespace shoal::command {

struct TopicProjectOptions {
  std::string topic;
  std::vector<std::string> id_fields;
  ConnectionOptions connection;
  std::chrono::milliseconds timeout = std::chrono::seconds{15};  // for each request
};

// The environment overrides the options, as it will override the project's configuration.
Result<ProjectText> topic_project(TopicProjectOptions options, const Language& language,
                                  const Process& process);

}  // namespace shoal::command
