#include "tests/sim/deployments/deployment_host.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::sim::deployments {

namespace {

constexpr std::int64_t trial_ms = 600'000;
constexpr std::uint64_t delay_max_ms = 150;

void ignore_line(const std::string&) {}

}  // namespace

File file_of(Version version) {
  const char digit = static_cast<char>('1' + static_cast<int>(version));
  return {std::string(64, digit), std::string(1, digit)};
}

Host::Host(std::string name, Cluster& cluster, Disk& disk)
    : name_(std::move(name)),
      cluster_(cluster),
      disk_(disk),
      deployer_({name_, trial_ms, this, this, this, ignore_line, ignore_line}) {
  later([this] {
    const File image = file_of(Version::image);
    disk_.copies.insert(image.sha256);
    deployer_.follower(module_id).configure(image);
    is_starting_ = false;
  });
}

void Host::later(std::function<void()> call) {
  const auto delay_ms = static_cast<std::int64_t>(cluster_.random.below(delay_max_ms));
  calls_.emplace(cluster_.now_ms + 1 + delay_ms, std::move(call));
}

void Host::poll() {
  while (!calls_.empty() && calls_.begin()->first <= cluster_.now_ms)
    calls_.extract(calls_.begin()).mapped()();
  if (is_reachable && cluster_.random.below(3) == 0) receive_table();
  deployer_.poll({cluster_.now_ms, cluster_.now_ms});
  commands_.poll(cluster_.now_ms);
}

Deployment Host::spoiled(Deployment deployment) const {
  if (cluster_.bug != Bug::old_image_wins) return deployment;
  std::erase(deployment.configured, file_of(Version::image).sha256);
  std::erase(deployment.loaded, file_of(Version::image).sha256);
  return deployment;
}

void Host::receive_table() {
  table_.emplace();
  if (cluster_.entry) table_->push_back(to_entry(spoiled(decode_deployment(cluster_.entry->bytes).value())));
}

void Host::command(management::ModuleCommand command, std::optional<Version> version,
                   const Commands::Done& done) {
  std::optional<File> file;
  if (version) disk_.copies.insert(file.emplace(file_of(*version)).sha256);
  commands_.add(std::move(command), file, done);
}

bool Host::may_open_shards() const {
  return plan_.old_file && table_ && (table_->empty() || plan_.number >= table_->front().number);
}

bool Host::is_stuck(std::uint32_t shard) const {
  return shard == 0 && plan_.new_file == file_of(Version::stuck) && plan_.share > 0 && !plan_.resets_stuck;
}

void Host::store_copy(const File& file, std::vector<std::byte>, Runtime::Done done) {
  later([this, file, done = std::move(done)] {
    disk_.copies.insert(file.sha256);
    done(success());
  });
}

void Host::load(const std::string&, const File& file, Runtime::Done done) {
  SHOAL_ASSERT(has_copy(file) && !is_loaded(file));
  later([this, file, done = std::move(done)] {
    if (file == file_of(Version::unloadable) && name_ == "b")
      return done(error(ErrorCode::failed, "init failed"));
    loaded_.insert(file.sha256);
    done(success());
  });
}

Signature Host::signature_of(const File& file) const {
  SHOAL_ASSERT(is_loaded(file));
  Signature::Type type;
  if (file == file_of(Version::one_way)) type.state_version = type.state_version_min = 2;
  return {{{module_id, type}}};
}

void Host::run(const Plan& plan) {
  const bool continues =
      plan.old_file && (plan.old_file == plan_.old_file || plan.old_file == plan_.new_file);
  plan_ = plan;
  std::set<std::string> retained;
  for (const auto& file : {plan.old_file, plan.new_file}) {
    SHOAL_ASSERT(!file || is_loaded(*file));
    if (file) retained.insert(file->sha256);
  }
  loaded_ = std::move(retained);
  for (Shard& shard : cluster_.shards) {
    if (shard.home != this) continue;
    shard.is_finished = false;
    shard.is_open = shard.is_open && continues;
    if (!plan.old_file) shard.move_to(nullptr);
  }
}

Progress Host::progress(const std::string&) const {
  Progress progress{true};
  for (const auto& file : {plan_.old_file, plan_.new_file}) {
    if (file) progress.generations.push_back({file->version, file->sha256});
  }
  if (progress.generations.empty()) return progress;
  TypeProgress type{module_id, plan_.old_file.has_value(), plan_.new_file.has_value(), true, shard_count};
  for (std::uint32_t index = 0; index < shard_count; ++index) {
    const Shard& shard = cluster_.shards[index];
    const bool is_here = shard.home == this && shard.is_open;
    if (cluster_.bug == Bug::early_end || (is_here && (shard.is_finished || !plan_.new_file))) {
      type.finished_shards.push_back(index);
    } else if (is_here && plan_.is_switching) {
      is_stuck(index) ? ++progress.stuck_count : ++type.switching_shards;
    }
  }
  progress.types.push_back(std::move(type));
  return progress;
}

std::vector<Deployment> Host::deployments() const {
  if (!disk_.deployment) return {};
  return {*disk_.deployment};
}

Result<void> Host::save(const Deployment& deployment) {
  SHOAL_ASSERT(!disk_.deployment || disk_.deployment->number <= deployment.number);
  disk_.deployment = deployment;
  return success();
}

std::vector<Crash> Host::crashes() const {
  return cluster_.bug == Bug::forgotten_crash ? std::vector<Crash>() : disk_.crashes;
}

bool Host::is_coordinator() const { return cluster_.members.front() == this || cluster_.is_unlucky(20); }

void Host::propose(Entry entry, std::uint64_t expected, Proposed done) {
  SHOAL_ASSERT(entry.number > expected);
  later([this, entry = std::move(entry), expected, done = std::move(done)] {
    const Error lost = error(ErrorCode::unreachable, "no answer");
    Result<void> result = success();
    if (!is_reachable || cluster_.is_unlucky(10)) {
      result = lost;
    } else if ((cluster_.entry ? cluster_.entry->number : 0) != expected) {
      result = error(ErrorCode::already_exists, "another number");
    } else {
      cluster_.on_commit(decode_deployment(entry.bytes).value());
      cluster_.entry = entry;
      if (cluster_.is_unlucky(10)) result = lost;
    }
    later([done, result] { done(result); });
  });
}

void Host::gather(const std::string& module, Gathered done) {
  std::vector<MemberReport> reports;
  for (const Host* member : cluster_.members) {
    const bool is_in_reach = member == this || (is_reachable && member->is_reachable);
    reports.push_back({{0, member->name_, is_in_reach}, std::nullopt});
    if (member == this || (is_in_reach && !cluster_.is_unlucky(10)))
      reports.back().bytes = encode(member->deployer_.report(module));
  }
  later([reports = std::move(reports), done = std::move(done)] { done(reports); });
}

void Host::fetch(const std::string& sha256, Fetched done) {
  Result<std::vector<std::byte>> found = error(ErrorCode::not_found, "nobody has it");
  for (const Host* member : cluster_.members) {
    if (found) break;
    if (!is_reachable || !member->is_reachable || cluster_.is_unlucky(10)) {
      found = error(ErrorCode::unavailable, "no answer");
    } else if (member->disk_.copies.contains(sha256)) {
      found = std::vector<std::byte>();
    }
  }
  later([found = std::move(found), done = std::move(done)] { done(found); });
}

}  // namespace shoal::sim::deployments
