#include "host/loading/module_files.hpp"

#include <algorithm>
#include <fstream>
#include <memory>
#include <utility>

#include "host/application/elements.hpp"
#include "host/config/toml_text.hpp"
#include "host/modules/module_directories.hpp"
#include "host/process/data_directory.hpp"

namespace shoal::control {

namespace {

namespace fs = std::filesystem;

using application::text_of;
using config::Document;

// Uploads are rejected while the thread has this many jobs.
constexpr std::size_t upload_jobs_max = 64;

void set_text(Document::Element& element, const std::string& key, std::string text) {
  element.keys[key] = config::write_toml({std::move(text), {}, {}, {}});
}

Error not_accepted() {
  return error(
      ErrorCode::refused,
      "this host runs no uploaded modules: set node.accept_modules = true on every host, or name the "
      "module by a path in node.module_directories");
}

Result<void> write_copy(const modules::ModuleFile& file, const fs::path& copies) {
  SHOAL_TRYV(modules::copy_module_file(file, copies));
  const Result<void> synced = modules::sync_copy(copies, file.sha256);
  if (synced) return success();
  return error(ErrorCode::unavailable, synced.error().message);
}

}  // namespace

ModuleFiles::ModuleFiles(Options options)
    : options_(std::move(options)), copies_(process::module_copies_directory(*options_.config->get())) {}

std::optional<std::filesystem::path> ModuleFiles::find_copy(const std::string& sha256) const {
  if (!deployment::is_sha256(sha256) || !has_copy(sha256)) return std::nullopt;
  return modules::copy_path(copies_, sha256);
}

bool ModuleFiles::has_copy(const std::string& sha256) const {
  std::error_code ignored;
  return fs::exists(modules::copy_path(copies_, sha256), ignored);
}

void ModuleFiles::read_own_file(std::function<void(application::OwnFile)> done) {
  const config::Config& config = options_.own_file->config;
  application::OwnFile own{config.application_file.version, options_.own_file->document,
                           config.application_file.allow};
  const bool is_hashed = options_.config->get()->node.accept_modules;
  options_.thread->put(
      "", [this, own, is_hashed, base = config.base_directory, done = std::move(done)]() mutable {
        std::map<std::string, fs::path> paths;
        for (Document::Element& module : own.document.elements) {
          if (module.kind != Document::Kind::module || !is_hashed) continue;
          const fs::path path = base / text_of(module, "path");
          set_text(module, "path", path.filename());
          const Result<modules::ModuleFile> file = modules::read_module_file(path);
          if (!file) {
            own.unreadable.emplace(module.name, file.error());
            continue;
          }
          set_text(module, "sha256", file.value().sha256);
          paths.emplace(file.value().sha256, path);
        }
        return [this, own, paths, done] {
          own_paths_ = paths;
          done(own);
        };
      });
}

Result<ModuleFiles::Place> ModuleFiles::place_of(const Document::Element& module) const {
  const auto config = options_.config->get();
  if (std::string sha256 = text_of(module, "sha256"); !sha256.empty()) {
    if (!config->node.accept_modules) return not_accepted();
    const auto own = own_paths_.find(sha256);
    return Place{own == own_paths_.end() ? fs::path(text_of(module, "path")) : own->second,
                 std::move(sha256)};
  }
  const fs::path path = (config->base_directory / text_of(module, "path")).lexically_normal();
  for (const config::Module& own : options_.own_file->config.modules) {
    if (own.path.lexically_normal() == path) return Place{own.path};
  }
  SHOAL_TRY(confined, modules::confine_module_path(path, config->node.module_directories));
  return Place{std::move(confined)};
}

Result<modules::ModuleFile> ModuleFiles::read(const Place& place) const {
  if (place.sha256.empty()) {
    SHOAL_TRY(file, modules::read_module_file(place.path));
    SHOAL_TRYV(modules::copy_module_file(file, copies_));
    return file;
  }
  const fs::path copy = modules::copy_path(copies_, place.sha256);
  Result<modules::ModuleFile> file = modules::read_module_copy(copy);
  if (file && file.value().sha256 == place.sha256) {
    file.value().source = place.path;
    return file;
  }
  std::error_code ignored;
  fs::rename(copy, fs::path(copy).replace_extension("damaged"), ignored);
  return error(ErrorCode::unavailable, "{}the copy is corrupt and will be fetched again",
               modules::about_file(copy));
}

Trial ModuleFiles::next_trial() const {
  Trial trial;
  for (const auto& [module, mapped] : options_.registry->mapped()) {
    if (mapped.shares_libraries) trial.mapped_modules.push_back(module);
  }
  for (const modules::ModuleInfo& info : options_.registry->list()) {
    if (!info.is_isolated) trial.loaded_copies.push_back(modules::copy_path(copies_, info.sha256));
  }
  return trial;
}

Result<TriedModule> ModuleFiles::run_trial(Trial trial, const modules::ModuleFile& file) const {
  trial.copy = modules::copy_path(copies_, file.sha256);
  trial.source = file.source;
  return options_.trial(trial);
}

void ModuleFiles::identify(const Document::Element& module,
                           std::function<void(Result<application::Identity>)> done) {
  const Result<Place> place = place_of(module);
  const auto examine = [this, place](Trial trial) -> Result<application::Identity> {
    SHOAL_TRYV(place);
    SHOAL_TRY(file, read(place.value()));
    for (const modules::ModuleInfo& info : options_.registry->list()) {
      if (info.sha256 == file.sha256) return application::Identity{info.id, info.version, info.sha256};
    }
    SHOAL_TRY(tried, run_trial(std::move(trial), file));
    return application::Identity{tried.id, tried.version, file.sha256};
  };
  const auto begin = [this, examine, done = std::move(done)](const Result<void>& obtained) {
    if (!obtained) return done(obtained.error());
    options_.thread->put("", [examine, done, trial = next_trial()] {
      return [done, identity = examine(trial)] { done(identity); };
    });
  };
  place && !place.value().sha256.empty() ? obtain(place.value().sha256, begin) : begin(success());
}

// The host's own file comes first, then the members, and then the journal.
void ModuleFiles::obtain(const std::string& sha256, std::function<void(Result<void>)> done) {
  const auto from_store = [this, sha256, done](const Error& of_members) {
    const auto fail = [sha256, done, of_members](const Error& why) {
      if (why.code != ErrorCode::not_found || of_members.code != ErrorCode::not_found) {
        return done(error(ErrorCode::unavailable, "the file with the SHA-256 {} cannot be fetched: {}",
                          sha256, (why.code == ErrorCode::not_found ? of_members : why).message));
      }
      done(error(ErrorCode::not_found,
                 "the file with the SHA-256 {} is not available on any member: upload it again", sha256));
    };
    if (options_.store == nullptr) return fail(of_members);
    options_.store->fetch(sha256, [this, sha256, done, fail](Result<std::vector<std::byte>> bytes) {
      bytes ? store(sha256, std::move(bytes).value(), done) : fail(bytes.error());
    });
  };
  const auto from_members = [this, sha256, done, from_store] {
    options_.peers->fetch(sha256, [this, sha256, done, from_store](Result<std::vector<std::byte>> bytes) {
      bytes ? store(sha256, std::move(bytes).value(), done) : from_store(bytes.error());
    });
  };
  const auto own = own_paths_.find(sha256);
  const fs::path original = own == own_paths_.end() ? fs::path() : own->second;
  options_.thread->put(
      "", [this, sha256, original, done = std::move(done), from_members]() -> base::Worker::Completion {
        std::error_code is_missing;
        fs::last_write_time(modules::copy_path(copies_, sha256), fs::file_time_type::clock::now(),
                            is_missing);
        if (!is_missing) return [done] { done(success()); };
        const Result<modules::ModuleFile> file = modules::read_module_file(original);
        if (!file || file.value().sha256 != sha256) return from_members;
        return [done, written = write_copy(file.value(), copies_)] { done(written); };
      });
}

void ModuleFiles::store(const std::string& sha256, std::vector<std::byte> bytes,
                        std::function<void(Result<void>)> done) {
  const auto file =
      std::make_shared<const modules::ModuleFile>(modules::ModuleFile{sha256, sha256, {}, std::move(bytes)});
  options_.thread->put("", [this, file, done = std::move(done)] {
    return [done, written = write_copy(*file, copies_)] { done(written); };
  });
}

void ModuleFiles::upload(management::UploadChunk chunk, management::Callback<management::Uploaded> done) {
  if (!options_.config->get()->node.accept_modules) return done(not_accepted());
  if (!deployment::is_sha256(chunk.sha256))
    return done(error(ErrorCode::invalid_argument, "a file is named by its SHA-256, in 64 lowercase digits"));
  if (chunk.size == 0 || chunk.size > application::file_bytes_max || chunk.bytes.size() > chunk.size ||
      chunk.offset > chunk.size - chunk.bytes.size()) {
    return done(error(ErrorCode::refused,
                      "a module file must have 1 byte to 256 MiB, and its parts must lie within it"));
  }
  if (options_.thread->job_count() >= upload_jobs_max)
    return done(error(ErrorCode::overloaded, "too many uploads are in progress: retry later"));
  options_.thread->put("", [this, chunk = std::move(chunk), done = std::move(done)] {
    return [done, written = write_chunk(chunk)] { done(written); };
  });
}

// [the thread]
Result<management::Uploaded> ModuleFiles::write_chunk(const management::UploadChunk& chunk) const {
  const fs::path copy = modules::copy_path(copies_, chunk.sha256);
  std::error_code failed;
  fs::last_write_time(copy, fs::file_time_type::clock::now(), failed);
  if (!failed) return management::Uploaded{chunk.size};
  const fs::path part = fs::path(copy).replace_extension("part");
  std::uint64_t received = fs::file_size(part, failed);
  if (failed || received > chunk.size) {
    fs::remove(part, failed);
    received = 0;
  }
  if (chunk.offset == received && !chunk.bytes.empty()) {
    fs::create_directories(copies_, failed);
    std::ofstream out(part, std::ios::binary | std::ios::app);
    out << chunk.bytes;
    out.close();
    if (!out)
      return error(ErrorCode::unavailable, "{} cannot be written: check the disk of node.data_dir",
                   part.string());
    received += chunk.bytes.size();
  }
  if (received < chunk.size) return management::Uploaded{received};
  const Result<modules::ModuleFile> file = modules::read_module_copy(part);
  fs::remove(part, failed);
  if (!file) {
    std::string why = file.error().message;
    if (const std::string named = modules::about_file(part); why.starts_with(named))
      why.erase(0, named.size());
    return error(ErrorCode::refused, "the uploaded file is no module: {}", why);
  }
  if (file.value().sha256 != chunk.sha256) {
    return error(ErrorCode::refused, "the uploaded file has the SHA-256 {}, not {}: upload it again",
                 file.value().sha256, chunk.sha256);
  }
  SHOAL_TRYV(write_copy(file.value(), copies_));
  return management::Uploaded{received};
}

void ModuleFiles::retain(const std::set<std::string>& hashes, std::set<fs::path> mapped_copies) {
  for (const std::string& sha256 : hashes)
    mapped_copies.insert(modules::copy_path(copies_, sha256).filename());
  options_.thread->put("", [this, retained = std::move(mapped_copies)]() mutable {
    std::error_code failed;
    const auto oldest = fs::file_time_type::clock::now() - unused_lifetime;
    for (fs::directory_iterator at(copies_, failed), end; at != end; at.increment(failed)) {
      if (at->last_write_time(failed) > oldest) retained.insert(at->path().filename());
    }
    modules::remove_other_copies(copies_, retained);
    return base::Worker::Completion();
  });
}

}  // namespace shoal::control
