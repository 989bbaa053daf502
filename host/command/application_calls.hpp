#pragma once
// These functions upload module files, send changes of the application, and wait until the members run a
// revision. [main]

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "host/api/application.hpp"
#include "host/command/client.hpp"
#include "host/command/command.hpp"
#include "host/command/process_context.hpp"
#include "host/config/document.hpp"

namespace shoal::command {

// This timeout exceeds the 90 s for which a host waits for the members to validate and commit a revision.
inline constexpr std::chrono::seconds apply_timeout{100};

// Sleeps for the given time, and may show the progress. Returns false to stop waiting.
using ProgressPause = std::function<bool(std::chrono::milliseconds, const std::string& progress)>;

using PlanReply = Reply<management::ApplicationPlan>;

// Returns "user@host", which a host records unless the request has a token.
std::string author_of(const Process& process);

// A module file on this machine. It is read once, so that a concurrent build cannot change it.
struct LocalModule {
  std::string name;  // without its directory
  std::string sha256;
  std::string bytes;
};

// Refuses a file that any local user could have written. The hosts check the content, since they may have
// another architecture.
Result<LocalModule> read_local_module(const std::filesystem::path& path);

// Turns a document's module into an uploaded one.
void set_uploaded(config::Document::Element& module, const std::string& name, const std::string& sha256);

// Sends the parts that the host lacks.
CallResult<void> upload_module(const Client& client, const LocalModule& file, const ProgressPause& pause);

// Repeats `attempt`, which returns a CallResult, after HTTP 503 until the client's timeout has expired.
template <class Attempt>
auto retry_while_unavailable(const Client& client, const ProgressPause& pause, const Attempt& attempt) {
  constexpr std::chrono::milliseconds retry_interval{100};
  const auto deadline = std::chrono::steady_clock::now() + client.timeout;
  for (;;) {
    auto result = attempt();
    if (result || result.error().http_status != 503 || std::chrono::steady_clock::now() >= deadline ||
        !pause(retry_interval, "retrying: " + result.error().message))
      return result;
  }
}

// Uploads `files` and calls the endpoint. A retry starts with the upload, because it may reach another host.
// Requires: repeating the request is safe.
template <class In, class Out>
CallResult<Reply<Out>> upload_and_call(const Client& client, const std::vector<LocalModule>& files,
                                       const management::Endpoint<In, Out>& endpoint,
                                       const std::type_identity_t<In>& request, const ProgressPause& pause) {
  return retry_while_unavailable(client, pause, [&]() -> CallResult<Reply<Out>> {
    for (const LocalModule& file : files) SHOAL_TRYV(upload_module(client, file, pause));
    return client.call(endpoint, request);
  });
}

// Ends a command that has edited the application: after a success, says how to write the edit back to the
// application's file. Returns `exit`.
Exit with_save_advice(const Client& client, Exit exit);

// The durable types of the newest revision. The result is empty if the host does not answer.
std::set<std::string> durable_types(const Client& client);

bool changes_only_shares(const management::RevisionInfo& revision);

// Polls until the revision's phase is `converged` or `canary`, also while the host is unreachable. Fails if a
// newer revision replaces it, other than a step of its promotion, if its canary is halted, and after
// `timeout`.
Result<management::ApplicationOverview> await_revision(const Client& client, std::uint64_t revision,
                                                       std::chrono::milliseconds timeout,
                                                       const ProgressPause& pause);

}  // namespace shoal::command
