#include "host/features/rehearsal/rehearsals.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <utility>

#include "host/config/toml_text.hpp"
#include "host/kafka/client_config.hpp"
#include "host/process/clock.hpp"
#include "host/process/memory_limit.hpp"

namespace shoal::rehearsal {

namespace {

constexpr std::int64_t job_lease_ms = 30'000;
constexpr std::size_t jobs_max = 256;  // includes the finished ones
constexpr std::ptrdiff_t unfinished_jobs_max = 4;
constexpr std::uint64_t sample_bytes_max = 64 * 1024 * 1024;
// The entities may take this fraction of the free memory, and so may the replicas. Encoding triples both.
constexpr std::uint64_t free_memory_divisor = 16;

std::uint64_t free_memory_bytes(const config::Node& node) {
  const std::uint64_t limit = control::memory_limit(node);
  return limit == 0 ? UINT64_MAX : limit - std::min(limit, control::read_memory_used());
}

}  // namespace

struct Rehearsals::Job {
  void add(const management::Rehearsal& part) {
    const std::lock_guard lock(mutex);
    report.merge(part);
  }
  void finish(const Result<void>& outcome) {
    if (!outcome) add({.errors = {fmt::format("host {}: {}", host, outcome.error().message)}});
    is_finished = true;
  }

  management::RehearseModule request;
  std::string host;
  std::int64_t requested_ms = 0;
  bool is_finished = false;
  std::atomic<bool> is_cancelled = false;
  std::mutex mutex;  // guards `report`
  management::Rehearsal report;
};

Rehearsals::~Rehearsals() {
  for (const auto& job : jobs_) job->is_cancelled = true;
}

void Rehearsals::poll() {
  thread_.poll();
  for (const auto& job : jobs_)
    job->is_cancelled =
        loading_.status().is_shut_down() || process::steady_ms() - job->requested_ms > job_lease_ms;
  std::erase_if(jobs_, [](const auto& job) { return job->is_cancelled.load(); });
}

Result<management::Rehearsal> Rehearsals::request(const management::RehearseModule& request) {
  if (!loading_.controller().is_running()) return error(ErrorCode::unavailable, "the host is starting");
  const auto known = std::ranges::find(jobs_, request, &Job::request);
  const auto job = known == jobs_.end() ? std::make_shared<Job>() : *known;
  job->requested_ms = process::steady_ms();
  if (known == jobs_.end()) {
    if (jobs_.size() >= jobs_max ||
        std::ranges::count(jobs_, false, &Job::is_finished) >= unfinished_jobs_max)
      return error(ErrorCode::overloaded, "too many rehearsals are in progress: retry later");
    job->request = request;
    job->host = host_.config->get()->node.name;
    jobs_.push_back(job);
    const config::Document::Element module{config::Document::Kind::module,
                                           request.path,
                                           {{"path", config::write_toml({request.path, {}, {}, {}})},
                                            {"sha256", config::write_toml({request.sha256, {}, {}, {}})}}};
    loading_.files().identify(module, [this, job](const Result<application::Identity>& identity) {
      if (const Result<void> started = start(job, identity); !started) job->finish(started);
    });
  }
  const std::lock_guard lock(job->mutex);
  job->report.is_running = !job->is_finished;
  return job->report;
}

Result<void> Rehearsals::start(const std::shared_ptr<Job>& job,
                               const Result<application::Identity>& identity) {
  SHOAL_TRYV(identity);
  const std::string& id = identity.value().id;
  job->add({.module = id, .new_version = identity.value().version});
  const auto config = host_.config->get();
  const auto module = std::ranges::find(config->modules, id, &config::Module::name);
  if (module == config->modules.end()) {
    job->add({.notes = {fmt::format("no version of module {} is running: see `shoal module list`", id)}});
    job->finish(success());
    return success();
  }
  const std::filesystem::path& copies = loading_.files().directory();
  Sample sample{
      "",
      modules::copy_path(copies, job->request.sha256),
      job->request.path,
      control::trial_settings(module->config, loading_.controller().keeper().newest().document, *config),
      job->request.ignored,
      process::unix_ms(),
      config->node.module_load_timeout_ms};
  sample.emit_bytes_max = kafka::emit_bytes_max(config->kafka.client);
  for (const management::ModuleInfo& loaded : loading_.runtime().list()) {
    const auto own = std::ranges::find(config->modules, loaded.id, &config::Module::name);
    if (loaded.formats.empty() || own == config->modules.end()) continue;
    if (loaded.id == id) {
      return error(ErrorCode::refused,
                   "module {} has formats, but a rehearsal compares entity types: try it on a host with a "
                   "copy of the topic",
                   id);
    }
    sample.format_modules.emplace_back(modules::copy_path(copies, loaded.sha256),
                                       control::trial_settings(own->config, {}, *config));
  }
  std::vector<std::string> types;
  for (const auto& open : host_.types->all()) {
    const auto rollout = open->rollout->current();
    const modules::EntityType* type = rollout->old_type.get();
    if (type == nullptr || type->module_id != id) continue;
    if (rollout->new_type) {
      return error(ErrorCode::refused,
                   "module {} runs two generations: complete that replacement first, or roll it back", id);
    }
    sample.old_copy = modules::copy_path(copies, type->generation->sha256());
    job->add({.old_version = type->module_version});
    if (type->behaviour.may_block()) {
      job->add({.notes = {fmt::format("type {} was skipped: it is blocking, and so may have outside effects",
                                      type->name)}});
    } else {
      types.push_back(type->name);
    }
  }
  thread_.put("", [this, job, sample = std::move(sample), types = std::move(types)] {
    return [job, outcome = run(*job, sample, types)] { job->finish(outcome); };
  });
  return success();
}

// [rehearsal]
Result<void> Rehearsals::run(Job& job, Sample sample, const std::vector<std::string>& types) const {
  if (types.empty() || job.is_cancelled) return success();
  const Progress progress{std::bind_front(&Job::add, &job), [&job] { return job.is_cancelled.load(); }};
  const auto config = host_.config->get();
  const std::uint64_t free_bytes = free_memory_bytes(config->node);
  const std::uint64_t bytes_max = free_bytes / free_memory_divisor;
  std::vector<std::string> running = job.request.started_workers;
  running.insert(running.end(), types.begin(), types.end());
  SHOAL_TRYV(sample_host(host_, running, bytes_max, sample));
  for (const std::string& name : types) {
    const auto type = host_.types->find(name);
    Sampler sampler(host_, *type, job.request, std::min(bytes_max, sample_bytes_max) / types.size(),
                    progress);
    SHOAL_TRYV(sampler.add_to(sample));
  }
  return rehearse_in_child(std::move(sample), {job.request.turn_timeout_ms, free_bytes / 2}, progress);
}

}  // namespace shoal::rehearsal
