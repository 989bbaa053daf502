#pragma once
// A Revision is one committed version of a cluster's application. It is complete: a host needs only the
// newest revision, and the files that it names, to run the application. The code here does no I/O.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/codec.hpp"
#include "host/config/document.hpp"
#include "host/deployment/target.hpp"
#include "shoal/base/result.hpp"

namespace shoal::application {

inline constexpr std::size_t revisions_kept = 50;
inline constexpr std::size_t files_kept = 5;  // the latest uploaded files of each module
inline constexpr std::size_t revision_bytes_max = 2 * 1024 * 1024;  // encoded
inline constexpr std::size_t file_bytes_max = 256 * 1024 * 1024;

// The application part of the last host file that the cluster has accepted.
struct AcceptedFile {
  bool operator==(const AcceptedFile&) const = default;

  std::uint64_t version = 0;  // application.version
  config::Document document;
};

struct Revision {
  bool operator==(const Revision&) const = default;

  std::uint64_t number = 0;  // the first is 1, and there are no gaps
  std::int64_t unix_ms = 0;
  std::string author{};
  std::string note{};  // what made the revision, such as "rollback to revision 7"
  config::Document document{};
  std::vector<deployment::Target> targets{};           // one for each module of the document
  std::map<std::string, std::uint64_t> definitions{};  // see config::Application::definition_of
  std::vector<std::string> consents{};
  std::optional<AcceptedFile> file{};
  cluster::Version cluster_version = cluster::this_build().version_max;  // the active one
  // The cluster version that each host must support. It is ahead of the active one during a raise.
  cluster::Version required_version = cluster_version;
};

// Revisions in ascending order.
using History = std::vector<Revision>;

// Whether the newest revision needs a later build.
bool is_too_new(const History& history, const cluster::Build& build);
// Fails with bad_config if it does.
Result<void> check_versions(const History& history, const cluster::Build& build, std::string_view subject);

// If a revision's cluster version is too new for this build, only its number and versions are decoded.
void revision_fields(cluster::Codec& codec, Revision& revision);
void history_fields(cluster::Codec& codec, History& history);
std::string encode(const Revision& revision);
// Fails with invalid_argument if the bytes are not a valid revision.
Result<Revision> decode_revision(std::string_view bytes);
std::string encode_history(const History& history);
// Fails with invalid_argument unless the bytes are valid revisions in ascending order.
Result<History> decode_history(std::string_view bytes);

// Whether the revision's document names the target's file by its hash instead of a path.
bool is_uploaded(const Revision& revision, const deployment::Target& target);

// Drops all but the last `revisions_kept` revisions. For each file that the newest revision's targets name,
// the last revision that has it as a target's `file` stays too, because it has the file's settings.
void trim(History& history);
// The hashes of the uploaded files that the newest revision's targets name, sorted.
std::vector<std::string> target_files(const History& history);
// The hashes of the uploaded files that must stay stored, sorted: the `target_files`, and the last
// `files_kept` of each module in the history.
std::vector<std::string> needed_files(const History& history);

}  // namespace shoal::application
