#include "host/command/application_calls.hpp"

#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <iostream>
#include <span>
#include <system_error>
#include <utility>

#include "host/application/elements.hpp"
#include "host/command/output/application_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/text_table.hpp"
#include "host/config/document_text.hpp"
#include "host/config/toml_text.hpp"
#include "host/modules/module_file.hpp"
#include "shoal/base/files.hpp"
#include "shoal/base/trusted_path.hpp"

namespace shoal::command {
namespace {

// Each poll makes the host query all members, so the interval grows with the time already spent.
constexpr std::chrono::milliseconds revision_poll_min{10};
constexpr std::chrono::milliseconds revision_poll_max{500};
constexpr int revision_poll_divisor = 8;
// The number of parts of one file that may be sent in vain, because they reach a host at another offset.
constexpr int misplaced_parts_max = 16;

Error replaced_by(std::uint64_t revision, const management::RevisionInfo& newer) {
  if (newer.author == "shoal") {
    return error(ErrorCode::failed, "revision {} was rolled back by revision {}: {}", revision, newer.number,
                 cell(newer.note));
  }
  return error(ErrorCode::failed, "revision {} was replaced by revision {} from {}: see `shoal app history`",
               revision, newer.number, cell(newer.author));
}

}  // namespace

std::string author_of(const Process& process) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(::geteuid(), &entry, strings.data(), strings.size(), &found);
  return (found != nullptr ? found->pw_name : std::to_string(::geteuid())) + "@" + process.host_name;
}

Result<LocalModule> read_local_module(const std::filesystem::path& path) {
  const std::string about = modules::about_file(path);
  std::error_code failed;
  const std::uintmax_t size = std::filesystem::file_size(path, failed);
  if (failed) return error(ErrorCode::failed, "{}cannot be read: {}", about, failed.message());
  if (size == 0 || size > modules::module_file_bytes_max)
    return error(ErrorCode::failed, "{}has {} bytes: name the module's shared library", about, size);
  if (const Result<void> trusted = check_trusted_path(path); !trusted)
    return error(ErrorCode::refused, about + trusted.error().message);
  SHOAL_TRY(bytes, read_file(path, modules::module_file_bytes_max));
  std::string sha256 = modules::sha256_of(std::as_bytes(std::span(bytes)));
  return LocalModule{path.filename().string(), std::move(sha256), std::move(bytes)};
}

void set_uploaded(config::Document::Element& module, const std::string& name, const std::string& sha256) {
  module.keys["path"] = config::write_toml({name, {}, {}, {}});
  module.keys["sha256"] = config::write_toml({sha256, {}, {}, {}});
}

CallResult<void> upload_module(const Client& client, const LocalModule& file, const ProgressPause& pause) {
  // The first part is empty, and only asks how much the host has.
  management::UploadChunk part{file.sha256, file.bytes.size()};
  for (int misplaced = 0; misplaced <= misplaced_parts_max;) {
    SHOAL_TRY(reply, client.call(endpoints::upload_file, part));
    const std::uint64_t received = reply.value.received;
    if (received >= part.size) return success();
    if (received != part.offset + part.bytes.size()) ++misplaced;
    part.offset = received;
    part.bytes = file.bytes.substr(received, management::upload_chunk_bytes);
    if (!pause(std::chrono::milliseconds(1),
               fmt::format("uploading {}: {} %", file.name, 100 * received / part.size)))
      return CallError{error(ErrorCode::failed, "stopped uploading: nothing was changed")};
  }
  return CallError{
      error(ErrorCode::failed,
            "the parts of {} keep reaching different hosts: give --url the address of one host, or "
            "of a load balancer that keeps a connection on one host",
            file.name)};
}

Exit with_save_advice(const Client& client, Exit exit) {
  if (exit && exit.value() == process::exit_ok && client.format == Format::text) {
    std::cout << std::flush;
    report("applying your file again would undo this change; to keep it, run `shoal app save app.toml`");
  }
  return exit;
}

std::set<std::string> durable_types(const Client& client) {
  const auto shown = client.call(endpoints::show_application, {});
  const auto document = config::read_document(shown ? shown.value().value.document : "", "the application");
  std::set<std::string> types;
  if (!document) return types;
  for (const config::Document::Element& element : document.value().elements) {
    if (application::has_durability(element) && application::is_durable(element)) types.insert(element.name);
  }
  return types;
}

bool changes_only_shares(const management::RevisionInfo& revision) {
  return !revision.changes.empty() && std::ranges::all_of(revision.changes, [](const auto& change) {
    return change.keys.size() == 1 && change.keys.front().key == "share";
  });
}

Result<management::ApplicationOverview> await_revision(const Client& client, std::uint64_t revision,
                                                       std::chrono::milliseconds timeout,
                                                       const ProgressPause& pause) {
  const auto began = std::chrono::steady_clock::now();
  for (;;) {
    auto shown = client.call(endpoints::show_application, {});
    if (shown) {
      management::ApplicationOverview& overview = shown.value().value;
      if (overview.revision.author == "shoal" && changes_only_shares(overview.revision))
        revision = std::max(revision, overview.newest_revision);
      if (overview.newest_revision > revision) return replaced_by(revision, overview.revision);
      if (overview.newest_revision == revision && overview.phase == "halted")
        return error(ErrorCode::failed,
                     "a one-way canary has failed its trial, and keeps its share: see `shoal why`");
      // The host that answers may not have heard of the revision yet.
      if (overview.newest_revision == revision &&
          (overview.phase == "converged" || overview.phase == "canary"))
        return std::move(overview);
    }
    const bool is_temporary =
        shown || shown.error().code == ErrorCode::unreachable || shown.error().http_status >= 500;
    const std::string progress = shown ? convergence_text(shown.value().value) : shown.error().message;
    const auto waited =
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    if (!is_temporary || waited >= timeout ||
        !pause(std::clamp(waited / revision_poll_divisor, revision_poll_min, revision_poll_max), progress)) {
      return error(ErrorCode::failed,
                   "{}\nstopped waiting: revision {} is committed and keeps converging; see `shoal app show`",
                   progress, revision);
    }
  }
}

}  // namespace shoal::command
