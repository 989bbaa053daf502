#include "host/features/type_jobs/lane/state_publishing.hpp"

#include <algorithm>
#include <vector>

#include "host/api/percent.hpp"
#include "host/engine/outputs/lane_checkpoints.hpp"
#include "host/features/inspection/lane/entity_scan.hpp"

namespace shoal::engine {

namespace {

constexpr Annotations::Kind published_kind = Annotations::Kind::published;
constexpr std::int64_t publish_retry_ns = 100 * ns_per_ms;
constexpr std::int64_t publish_obstacle_retry_ns = 2'000 * ns_per_ms;

}  // namespace

// Null if the type publishes nothing, or its sink is not known.
const std::string* StatePublishing::topic_of(const Shard& shard) const {
  const auto output = ctx_.table.sinks.find_sink(ctx_.shards.find(shard.type_number())->plan.policy.publish);
  return output ? &ctx_.table.outputs[*output].topic : nullptr;
}

// Progress counts only for its topic. A stream of events gets no states unless an operator asks for them.
void StatePublishing::follow_topic(const Shard& shard) {
  Annotations& annotations = shard.journal()->annotations();
  const std::string* topic = topic_of(shard);
  if (topic == nullptr) return;
  if (annotations.of(published_kind).size() == 1 && annotations.value(published_kind, *topic) > 0) return;
  const std::uint64_t progress = published_earlier_.erase(shard.journal()->log_shard()) > 0
                                     ? journal::published_all
                                     : std::max(annotations.value(published_kind), journal::published_none);
  shard.journal()->forget_published();
  if (ctx_.shards.find(shard.type_number())->plan.policy.durability == Durability::state)
    annotations.set({published_kind, *topic, progress});
}

Result<void> StatePublishing::start(const Shard& shard) {
  const std::string& type = shard.type().name;
  if (ctx_.shards.find(shard.type_number())->plan.policy.publish.empty())
    return error(ErrorCode::refused, "type {0} publishes nothing: set types.{0}.publish to a sink", type);
  if (cluster::active_version() < published_states_version) {
    return error(
        ErrorCode::refused,
        "this needs cluster version {0}: upgrade all hosts, and run 'shoal cluster raise-version {0}'",
        published_states_version);
  }
  const std::string* topic = topic_of(shard);
  if (topic == nullptr)
    return error(ErrorCode::unavailable, "the sink of type {} is not open yet: see 'shoal why'", type);
  published_earlier_.erase(shard.journal()->log_shard());
  shard.journal()->forget_published();
  shard.journal()->annotate({published_kind, *topic, journal::published_none});
  jobs_[shard.journal()->log_shard()] = {};
  return success();
}

bool StatePublishing::is_pending(const Shard& shard) const {
  return std::ranges::any_of(shard.journal()->annotations().of(published_kind),
                             [](const auto& progress) { return progress.second < journal::published_all; });
}

std::string StatePublishing::obstacle(const Shard& shard) const {
  if (!is_pending(shard)) return "";
  if (shard.journal()->are_outputs_stalled()) return "Kafka does not accept the shard's outputs";
  const auto job = jobs_.find(shard.journal()->log_shard());
  return job == jobs_.end() ? "" : job->second.obstacle;
}

void StatePublishing::tick() {
  const bool can_log_progress = cluster::active_version() >= published_states_version;
  std::erase_if(published_earlier_, [this](journal::LogShard log) {
    return !ctx_.shards.durable().contains(log) || ctx_.shards.find(log.type)->plan.policy.publish.empty();
  });
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.policy.publish.empty()) continue;
    type.for_each_awake([&](const Shard& shard) {
      if (!shard.is_durable()) return;
      if (!can_log_progress) published_earlier_.insert(shard.journal()->log_shard());
      if (!can_log_progress || !shard.is_open() || shard.is_closing()) return;
      follow_topic(shard);
      if (is_pending(shard)) jobs_.try_emplace(shard.journal()->log_shard());
    });
  }
}

// The shards take turns, so one that waits holds up no other.
bool StatePublishing::step() {
  const auto due_ns = [](const auto& job) { return job.second.due_ns; };
  const auto job = std::ranges::min_element(jobs_, {}, due_ns);
  const std::int64_t now_ns = ctx_.steady_ns();
  if (due_ns(*job) > now_ns || ctx_.is_draining() || !outflow_.prepare_own_turn()) return false;
  Shard* shard = ctx_.shards.find(job->first.type, job->first.shard);
  const std::string* topic = shard != nullptr && shard->is_open() ? topic_of(*shard) : nullptr;
  if (topic == nullptr || shard->journal()->annotations().value(published_kind, *topic) == 0 ||
      !is_pending(*shard)) {
    jobs_.erase(job);
    return true;
  }
  job->second.due_ns = now_ns + publish_retry_ns;
  if (!shard->may<Work::reminder>()) return true;
  const Result<void> published = publish_some(*shard, *topic);
  submit_appended(ctx_, CommitWait::state);
  if (published) {
    job->second = {now_ns};
  } else if (published.error().code != ErrorCode::unavailable) {
    job->second = {now_ns + publish_obstacle_retry_ns, published.error().message};
  }
  return true;
}

// A step ends at the start of a tag, because the log's annotation has no room for an id.
Result<void> StatePublishing::publish_some(Shard& shard, const std::string& topic) {
  const Outflow::Turns turns(outflow_);
  ShardJournal& journal = *shard.journal();
  const std::uint64_t first = journal.annotations().value(published_kind, topic) - journal::published_none;
  EntityScan::Position next{first};
  std::vector<std::string> ids;
  while (next.tag == first) {
    SHOAL_TRY(is_end, next_ids(shard, ctx_, next, ids));
    if (is_end) next = {EntityScan::Position::tag_end};
  }
  Result<void> outcome = success();
  journal.flush();
  for (const std::string& id : ids) {
    const std::uint64_t tag = journal::tag_of(id);
    if (tag >= next.tag) break;
    const bool is_full = tag > first && outflow_.must_release();
    if (!is_full) outcome = shard.edits().publish(ctx_.turn, id);
    if (!is_full && outcome) continue;
    if (!outcome)
      outcome = error(outcome.error().code, "entity {}: {}", management::percent_encode(id),
                      outcome.error().message);
    next.tag = tag;
    break;
  }
  journal.annotate({published_kind, topic, journal::published_none + next.tag});
  return outcome;
}

}  // namespace shoal::engine
