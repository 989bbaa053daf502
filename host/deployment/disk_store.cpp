#include "host/deployment/disk_store.hpp"

#include <cerrno>
#include <chrono>
#include <fstream>
#include <sstream>
#include <system_error>
#include <utility>

#include "host/modules/module_file.hpp"
#include "shoal/base/files.hpp"

namespace shoal::deployment {

namespace {

namespace fs = std::filesystem;

constexpr const char* deployment_extension = ".deployment";
constexpr std::size_t crashes_max = 64;  // only the most recent crashes are kept

Result<Deployment> read_deployment(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return error(ErrorCode::failed, std::generic_category().message(errno));
  std::string bytes(entry_bytes_max + 1, '\0');
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  SHOAL_TRY(deployment, decode_deployment(bytes));
  if (deployment.module == path.stem()) return deployment;
  return error(ErrorCode::failed, "the stored deployment belongs to module {}", deployment.module);
}

// Skips a line that was truncated when the process died.
std::vector<Crash> read_crashes(const fs::path& path) {
  std::vector<Crash> crashes;
  std::ifstream in(path);
  for (std::string line; std::getline(in, line);) {
    std::int64_t unix_ms = 0;
    std::string label;
    std::istringstream(line) >> unix_ms >> label;
    Crash crash = crash_in(label, unix_ms);
    if (is_sha256(crash.sha256)) crashes.push_back(std::move(crash));
    if (crashes.size() > crashes_max) crashes.erase(crashes.begin());
  }
  return crashes;
}

void mark_earlier_crashes(const fs::path& path, const Deployment& deployment, std::vector<Crash>& crashes) {
  std::error_code failed;
  const fs::file_time_type saved = fs::last_write_time(path, failed);
  if (failed) return;
  const auto saved_ms = std::chrono::floor<std::chrono::milliseconds>(std::chrono::file_clock::to_sys(saved));
  for (Crash& crash : crashes) {
    if (crash.is_in(deployment.old_file) || crash.is_in(deployment.new_file))
      crash.precedes_deployment = crash.unix_ms < saved_ms.time_since_epoch().count();
  }
}

Result<void> write_deployment(const DiskStore::Paths& paths, const Deployment& deployment) {
  for (const File& file : deployment.files()) SHOAL_TRYV(modules::sync_copy(paths.copies, file.sha256));
  std::error_code failed;
  if (fs::create_directories(paths.deployments, failed)) SHOAL_TRYV(sync_path(paths.deployments / ".."));
  return replace_file(paths.deployments / (deployment.module + deployment_extension),
                      to_entry(deployment).bytes);
}

}  // namespace

Result<DiskStore> DiskStore::open(Paths paths) {
  DiskStore store(std::move(paths));
  store.crashes_ = read_crashes(store.paths_.crashes);
  const fs::path& directory = store.paths_.deployments;
  std::error_code failed;
  for (fs::directory_iterator at(directory, failed), end; at != end; at.increment(failed)) {
    if (at->path().extension() != deployment_extension) continue;
    auto read = read_deployment(at->path());
    if (!read) {
      return error(ErrorCode::failed,
                   "deployment {} cannot be read: {}: restore the file, or remove it to run the newest "
                   "revision without a replacement",
                   at->path().string(), read.error().message);
    }
    mark_earlier_crashes(at->path(), read.value(), store.crashes_);
    store.saved_.emplace(at->path().stem(), std::move(read).value());
  }
  if (failed && failed != std::errc::no_such_file_or_directory)
    return error(ErrorCode::failed, "directory {} cannot be read: {}", directory.string(), failed.message());
  return store;
}

std::vector<Deployment> DiskStore::deployments() const {
  std::vector<Deployment> all;
  all.reserve(saved_.size());
  for (const auto& [module, deployment] : saved_) all.push_back(deployment);
  return all;
}

Result<void> DiskStore::save(const Deployment& deployment) {
  const auto saved = saved_.find(deployment.module);
  if (saved != saved_.end() && saved->second == deployment) return success();
  if (const auto written = write_deployment(paths_, deployment); !written) {
    return error(ErrorCode::failed,
                 "the deployment of module {} cannot be written to {}: {}: check that directory and its disk",
                 deployment.module, paths_.deployments.string(), written.error().message);
  }
  saved_[deployment.module] = deployment;
  return success();
}

// The file is truncated instead of deleted, because the signal handler keeps it open.
void DiskStore::clear_crashes() {
  crashes_.clear();
  std::error_code ignored;
  fs::resize_file(paths_.crashes, 0, ignored);
}

}  // namespace shoal::deployment
