#pragma once
// HostFile decides what becomes of the application in a host's own file, at the start and on each reload. The
// file is compared with the last file that the cluster has accepted, and never with the running revision, so
// a restart undoes neither a command nor a rollback. README.md has the rules. The caller supplies the time.
// [control]

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/application/applies.hpp"

namespace shoal::application {

enum class Precedence : std::uint8_t {
  follow,   // the file has no application, or the accepted one
  stale,    // its version is lower
  apply,    // it is the first, or its version is higher
  changed,  // it differs, but its version does not
};
Precedence precedence_of(const OwnFile& file, const std::optional<AcceptedFile>& accepted);

class HostFile {
 public:
  using Done = std::function<void(Result<void>)>;

  // The referenced objects must outlive this object, and must not invoke a callback after it is destroyed.
  struct Options {
    std::string member;  // this host's name
    deployment::Peers* peers = nullptr;
    Environment* environment = nullptr;
    const Keeper* keeper = nullptr;
    Applies* applies = nullptr;
  };

  explicit HostFile(Options options) : options_(std::move(options)) {}

  // Reads the file again. `done` is called once the file has been applied, or needs not be.
  void reload(Done done);
  // Must be called periodically.
  void poll(std::int64_t now_ms);

  // Whether the file that the host started with has been dealt with, and this host has the resulting
  // revision.
  bool is_settled() const { return is_settled_; }
  // Why the file that the host started with is refused. The host must then exit.
  const std::optional<Error>& refusal() const { return refusal_; }
  // Why the file has not been dealt with yet.
  const std::optional<Error>& setback() const { return setback_; }
  // Identifies the file's application; empty until the file has been read.
  const std::string& digest() const { return digest_; }
  // The same, without the contents of its modules.
  const std::string& text_digest() const { return text_digest_; }
  // The hashes of the file's uploaded modules.
  std::vector<std::string> module_files() const;
  // Explains why the cluster ignores the file's application; empty if it has accepted it, or there is none.
  std::string staleness() const;
  // Why modules of the file do not run, although the rest of the file does.
  std::vector<Error> module_failures() const;

 private:
  void take(OwnFile file);
  void decide();
  void decide_with(Precedence precedence, const Statuses& statuses);
  void apply(Change::Care care);
  void refuse_unless_in_effect();
  Change change_of(Change::Care care) const;
  void end(const Result<void>& outcome);
  void answer_reloads(const Result<void>& outcome);

  const Options options_;
  std::optional<OwnFile> file_;
  std::string digest_;
  std::string text_digest_;
  std::int64_t now_ms_ = 0;
  std::int64_t due_ms_ = 0;
  std::optional<std::int64_t> failing_since_ms_;
  bool is_due_ = true;
  bool needs_read_ = true;
  bool is_calling_ = false;
  bool is_settled_ = false;
  std::uint64_t committed_ = 0;  // the revision that the file has become
  std::vector<Done> reloads_;    // the reloads that have not been answered
  std::optional<Error> refusal_;
  std::optional<Error> setback_;
  std::map<std::string, Error> failures_;  // by the module's name in the file
};

}  // namespace shoal::application
