#include "host/storage/journal_memory.hpp"

#include <spdlog/spdlog.h>

#include <map>
#include <sstream>
#include <utility>

#include "host/process/clock.hpp"
#include "host/process/state_file.hpp"
#include "journal/application_type.hpp"
#include "shoal/base/files.hpp"

namespace shoal::control {
namespace {

constexpr std::chrono::seconds memory_save_interval{2};

}  // namespace

std::filesystem::path memory_file(const std::filesystem::path& data_directory) {
  return data_directory / "journal-memory";
}

std::filesystem::path memories_directory(const std::filesystem::path& journal_directory) {
  return journal_directory / "memories";
}

Result<RememberedJournal> read_journal_memory(const std::filesystem::path& file, journal::LogMemory& logs) {
  RememberedJournal known;
  const auto decode = [&](std::string_view bytes) -> Result<void> {
    std::istringstream in{std::string(bytes)};
    std::string text;
    if (std::getline(in, known.cluster) && std::getline(in, known.place) && std::getline(in, text, '\0') &&
        logs.merge(text))
      return success();
    return error(ErrorCode::failed, "its checksum does not match");
  };
  SHOAL_TRYV(process::read_state_file(
      file, "the next start cannot tell whether the journal is the right one, or has lost records", decode));
  return known;
}

void apply_notes(const journal::Notes& notes, const std::string& cluster, journal::LogMemory& logs) {
  const std::string prefix = journal::accepted_note(cluster);
  journal::AcceptedLosses accepted;
  for (const auto& [name, unix_ms] : notes) {
    if (name.starts_with(prefix)) accepted.emplace(name.substr(prefix.size()), unix_ms);
  }
  logs.forget(std::move(accepted));
}

std::vector<std::filesystem::path> memory_files(const std::string& place,
                                                const std::filesystem::path& data_directory) {
  std::vector<std::filesystem::path> files;
  std::error_code failure;
  journal::LogMemory ignored;
  const auto known = read_journal_memory(memory_file(data_directory), ignored);
  if (known &&
      (known.value().place == place || std::filesystem::equivalent(known.value().place, place, failure)))
    files.push_back(memory_file(data_directory));
  for (const auto& entry : std::filesystem::directory_iterator(memories_directory(place), failure)) {
    if (entry.path().extension() == ".memory") files.push_back(entry.path());
  }
  return files;
}

Result<void> read_memories(const std::vector<std::filesystem::path>& files, const journal::Notes& notes,
                           journal::LogMemory& logs) {
  for (const std::filesystem::path& file : files) {
    journal::LogMemory of_host;
    const auto known = read_journal_memory(file, of_host);
    if (!known) return error(ErrorCode::refused, known.error().message);
    apply_notes(notes, known.value().cluster, of_host);
    logs.merge(of_host.encode());
  }
  return success();
}

JournalMemory::JournalMemory(std::filesystem::path data_directory, std::string cluster)
    : data_directory_(std::move(data_directory)), cluster_(std::move(cluster)) {
  writer_.run([this] {
    while (!writer_.stops_within(memory_save_interval)) save();
  });
}

JournalMemory::~JournalMemory() {
  writer_.stop();
  save();
}

Result<void> JournalMemory::load() {
  SHOAL_TRY(known, read_journal_memory(memory_file(data_directory_), logs_));
  const std::lock_guard lock(mutex_);
  place_ = std::move(known.place);
  return success();
}

// The notes of a journal that is refused must not erase anything, so they are first applied to a copy.
Result<void> JournalMemory::admit(const Found& found) {
  std::unique_lock lock(mutex_);
  if (is_admitted_) return success();
  const std::string former_place = place_;
  lock.unlock();
  const auto noted = found.notes.find(journal::version_note);
  const auto version = static_cast<cluster::Version>(noted == found.notes.end() ? 0 : noted->second);
  if (const Result<void> opened = cluster::this_build().check_can_open(version, "the journal"); !opened)
    return error(ErrorCode::refused, opened.error().message);
  journal::LogMemory expected;
  expected.merge(logs_.encode());
  apply_notes(found.notes, cluster_, expected);
  std::map<std::string, journal::JournalId> ids;
  for (const auto& shard : expected.shards()) {
    if (!journal::is_internal_type(shard.log)) ids.emplace(shard.log, shard.id);
  }
  bool is_known = ids.empty();
  for (auto log = ids.begin(); log != ids.end() && !is_known; ++log) {
    SHOAL_TRY(has_log, found.has_log(log->first, log->second));
    is_known = has_log;
  }
  if (!is_known) {
    return error(
        ErrorCode::refused,
        "the journal in {} is empty or another one: it lacks the log {}, which this host has used {}: {}",
        found.place, ids.begin()->first, former_place == found.place ? "there" : "in " + former_place,
        journal::ways_out_of_loss(""));
  }
  lock.lock();
  if (std::exchange(is_admitted_, true)) return success();
  apply_notes(found.notes, cluster_, logs_);
  place_ = found.place;
  std::erase(place_, '\n');
  noted_version_ = version;
  return success();
}

Result<void> JournalMemory::admit_revision(std::uint64_t number) {
  const auto admitted =
      logs_.admit(journal::application_type, journal::revisions_shard, {}, journal::Sequence(number));
  if (admitted) return success();
  return error(ErrorCode::bad_config, admitted.error().message);
}

std::optional<cluster::Version> JournalMemory::noted_version() const {
  const std::lock_guard lock(mutex_);
  return noted_version_ == 0 ? std::nullopt : std::optional(noted_version_);
}

void JournalMemory::copy_to(std::filesystem::path file) {
  std::error_code ignored;  // `save` reports a failure
  std::filesystem::create_directory(file.parent_path(), ignored);
  const std::lock_guard saving(save_mutex_);
  copy_ = std::move(file);
}

void JournalMemory::save() {
  const std::lock_guard saving(save_mutex_);
  std::unique_lock lock(mutex_);
  if (!is_admitted_) return;
  const std::string place = place_;
  lock.unlock();
  if (!logs_.stamp(process::unix_ms()) && !is_unsaved_) return;
  const std::string text = cluster_ + "\n" + place + "\n" + logs_.encode();
  Result<void> saved = replace_file(memory_file(data_directory_), text);
  if (saved && !copy_.empty()) saved = replace_file(copy_, text);
  if (!saved && !is_unsaved_)
    spdlog::warn("the next start may not notice if the journal has lost records: {}", saved.error().message);
  is_unsaved_ = !saved;
}

}  // namespace shoal::control
