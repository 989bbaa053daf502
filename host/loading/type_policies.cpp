#include "host/loading/type_policies.hpp"

#include <algorithm>

#include "host/config/duration.hpp"
#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/modules/state_fields.hpp"
#include "host/modules/stored_shapes.hpp"
#include "journal/ids.hpp"

namespace shoal::control {

namespace {

engine::OnFailure on_failure(const std::string& text) {
  if (text == "restart") return engine::OnFailure::restart;
  return text == "park" ? engine::OnFailure::park : engine::OnFailure::stop;
}

// The module names the values that would lose a member, or whose changes no host could detect.
Result<void> check_storable(engine::Durability wanted, const modules::EntityType& type) {
  const auto declared = modules::read_stored_shapes(type.generation ? type.generation->stored_shapes() : "");
  if (!declared) return success();
  for (const modules::StoredShapes::Value& value : declared->values) {
    if (value.type == type.name && value.fault &&
        (value.role != "event" || wanted == engine::Durability::events))
      return error(ErrorCode::bad_config, "type {} is durable, but {}", type.name, *value.fault);
  }
  return success();
}

// Checks that the type supports the configured durability.
Result<void> check_durable(engine::Durability wanted, const modules::EntityType& type) {
  if (wanted == engine::Durability::none) return success();
  const std::string key = "types." + type.name + ".durability";
  if (type.behaviour.may_block()) {
    return error(ErrorCode::bad_config, key + " must be \"none\": turns of this type may block");
  }
  if (!type.behaviour.keeps_state()) {
    return error(ErrorCode::bad_config,
                 key +
                     " must be \"none\": the type cannot save and load its state (in C++, it needs "
                     "SHOAL_FIELDS, and .state(shoal::json) if its messages are raw)");
  }
  if (wanted == engine::Durability::events && type.behaviour.event_count() == 0) {
    return error(ErrorCode::bad_config,
                 key + " must be \"none\" or \"state\": the type has no events (in C++: .event<…>)");
  }
  return check_storable(wanted, type);
}

// Replicas and published states would lack the rows.
Result<void> check_rows(const config::EntityType& from, const modules::EntityType& type) {
  if (!type.behaviour.has_rows()) return success();
  const auto refuse = [&type](const std::string& why) {
    return error(ErrorCode::bad_config, "type {} has rows (in C++: shoal::Map, Set or Deque), {}", type.name,
                 why);
  };
  const std::string prefix = "types." + type.name + ".";
  if (type.behaviour.may_block())
    return refuse("which a blocking type cannot have: keep them in another type");
  if (from.durability == engine::Durability::none)
    return refuse("which are stored in the journal: set " + prefix + R"(durability to "state" or "events")");
  if (from.replicated) return refuse("which replicas would lack: remove " + prefix + "replicated");
  if (!from.publish.empty() && from.durability == engine::Durability::state)
    return refuse("which published states would lack: remove " + prefix + "publish, and emit the changes");
  return success();
}

Result<void> read_replication(const config::Config& config, const modules::EntityType& type,
                              engine::TypePolicy& policy) {
  const config::EntityType& from = config::settings_of(config, type.name);
  if (from.replicated && !type.behaviour.describes()) {
    return error(ErrorCode::bad_config,
                 "types.{}.replicated must be false: the type has no `describe` function (in C++, it needs "
                 "SHOAL_FIELDS)",
                 type.name);
  }
  policy.replica_bytes_max = config::replica_bytes_max(from);
  for (const config::Source& source : config.sources) {
    if (source.type != type.name) continue;
    if (source.partitions.empty()) {
      ++policy.source_count;
    } else {
      policy.partial_sources.push_back(source.partitions);
    }
  }
  if (from.change_message.empty()) return success();
  const modules::MessageType* message = type.find_message(from.change_message);
  if (message == nullptr || message->codec == SHOAL_CODEC_BYTES) {
    return error(
        ErrorCode::bad_config,
        "types.{0}.change_message is '{1}', but the type has no such JSON or MessagePack message (in "
        "C++: .on<shoal::Change>(\"{1}\", shoal::json))",
        type.name, from.change_message);
  }
  policy.change_message = message->number;
  return success();
}

void read_pipeline(const config::Config& config, const std::string& type, engine::TypePolicy& policy) {
  policy.is_timed = is_timed(config, type);
  if (!policy.is_timed) return;
  for (const std::string& name : settings_of(config, type).upstream)
    policy.upstream.push_back(journal::type_number(log_name_of(config, name)));
  for (const std::string& name : pipeline_of(config, type).types) {
    policy.pipeline.push_back(journal::type_number(log_name_of(config, name)));
    if (std::ranges::count(settings_of(config, name).upstream, type) > 0)
      policy.downstream.push_back(policy.pipeline.back());
  }
  // Even a source that holds may have pending records, which it forwarded before its key changed.
  policy.may_forward = std::ranges::any_of(config.sources, [&](const config::Source& source) {
    return source.type == type && why_cannot_forward(config, source).empty();
  });
}

// Watermarks wait for finished records and for acknowledgements, so a timed type defers neither. Nor may the
// wait of a state look like lag.
engine::CommitIntervals commit_intervals_of(const config::Config& config, const std::string& type) {
  const std::int64_t latency_ms = settings_of(config, type).latency_ms.value_or(config.node.latency_ms);
  std::int64_t state_ms = latency_ms == 0 || is_timed(config, type) ? 0 : 2'000;
  for (const std::int64_t limit_ms :
       {config.node.lag_warning_ms * 2 / 5, config.node.progress_warning_ms / 4}) {
    if (limit_ms > 0) state_ms = std::min(state_ms, limit_ms);
  }
  constexpr std::int64_t acknowledgement_ms_max = 200;  // well below the timeout of a retransmission
  const std::int64_t acknowledgement_ms = std::min({4 * latency_ms, acknowledgement_ms_max, state_ms});
  const auto at_least_latency = [&](std::int64_t ms) { return std::max(ms, latency_ms) * engine::ns_per_ms; };
  return {at_least_latency(0), at_least_latency(acknowledgement_ms), at_least_latency(state_ms)};
}

// By default, entities are passivated only if that frees their memory, and they can continue as they were.
void read_memory_pressure(const config::Config& config, const config::EntityType& from,
                          engine::TypePolicy& policy) {
  const bool is_stored = from.durability != config::Durability::none &&
                         config.journal.state_store == "rocksdb" && !from.replicated;
  const bool must_run = from.has_workers() || from.remember_entities || !from.stop_message.empty();
  policy.keeps_timers = from.on_memory_pressure.empty();
  policy.is_shed =
      from.on_memory_pressure.empty() ? is_stored && !must_run : from.on_memory_pressure == "passivate";
}

Result<void> read_indexes(const config::EntityType& from, const modules::EntityType& type,
                          engine::TypePolicy& policy) {
  for (const std::string& field : from.indexes) {
    const Result<void> checked =
        type.behaviour.describes()
            ? modules::check_field(type, field, modules::FieldUse::compared)
            : error(ErrorCode::refused, "the type does not describe its state: remove the key");
    if (!checked)
      return error(ErrorCode::bad_config, "types.{}.indexes: {}", type.name, checked.error().message);
    if (std::ranges::count(policy.indexes, field) == 0) policy.indexes.push_back(field);
  }
  return success();
}

Result<engine::TypePolicy> read_policy(const config::EntityType& from, const modules::EntityType& type) {
  const std::string prefix = "types." + type.name + ".";
  engine::TypePolicy policy;
  policy.durability = from.durability;
  SHOAL_TRYV(check_rows(from, type));
  SHOAL_TRYV(check_durable(policy.durability, type));
  SHOAL_TRYV(read_indexes(from, type, policy));
  policy.has_workers = from.has_workers();
  policy.is_flow = from.is_flow;
  policy.is_exactly_once = from.outputs == "exactly_once";
  policy.drops_letters = from.dead_letter_overflow == "drop";
  policy.is_local = from.local;
  policy.publish = from.publish;
  policy.joins_by_timestamp = from.source_order == "timestamp";
  policy.orders_topics_apart = from.orders_topics_apart;
  if (from.remember_entities) policy.remembered_starts_a_second = from.remembered_start_rate;
  if (from.passivate_after != "never") {
    SHOAL_TRY(idle, config::read_duration(from.passivate_after));
    policy.passivate_after = idle;
  }
  if (from.erase_after != "never") {
    SHOAL_TRY(unchanged, config::read_duration(from.erase_after, config::erase_after_max));
    policy.erase_after = unchanged;
    policy.erases_by_clock = from.erase_by == "clock";
  }
  if (from.erase_within != "never") {
    SHOAL_TRY(limit, config::read_duration(from.erase_within, config::erase_after_max));
    policy.erase_within = limit;
  }
  policy.eviction = from.eviction == "lru" ? engine::EvictionPolicy::lru : engine::EvictionPolicy::tinylfu;
  if (!from.stop_message.empty()) {
    policy.stop_message = modules::message_number(from.stop_message);
    if (type.find_message(from.stop_message) == nullptr) {
      return error(ErrorCode::bad_config,
                   prefix + "stop_message is '" + from.stop_message +
                       "', but the type has no such message: see `shoal module check`");
    }
  }
  policy.stop_timeout = std::chrono::milliseconds(from.stop_timeout_ms);
  if (from.backoff_min_ms > from.backoff_max_ms) {
    return error(ErrorCode::bad_config, prefix + "backoff_min is greater than backoff_max: raise the second");
  }
  policy.failure.on_failure = on_failure(from.on_failure);
  policy.failure.backoff_min_ms = from.backoff_min_ms;
  policy.failure.backoff_max_ms = from.backoff_max_ms;
  policy.failure.failures_max = from.failures_max;
  policy.failure.failure_window_ms = from.failure_window_ms;
  policy.breaker.rejections_max = from.rejections_max;
  if (!from.parked.empty())
    policy.parked = std::make_shared<engine::EntityIds>(from.parked.begin(), from.parked.end());
  policy.requests.window_ms = from.request_window_ms;
  policy.requests.bytes_max = std::uint64_t{from.request_window_mib} * 1024 * 1024;
  policy.blocking_threads = from.blocking_threads;
  policy.blocking_warning = std::chrono::milliseconds(from.blocking_warning_ms);
  return policy;
}

}  // namespace

bool is_unused(const config::Config& config, const std::string& type, bool needs_settings) {
  return needs_settings && !has_source(config, type) && type_of_log(config, type) == nullptr &&
         durability_of(config, type) == config::Durability::none;
}

bool is_unused(const config::Config& config, const modules::EntityType& type) {
  return is_unused(config, type.name, type.behaviour.has_rows() || type.behaviour.takes_alarms());
}

Result<void> check_settings(const config::Config& config, const modules::Registry::Types& types) {
  const auto is_used = [&](const auto& type) { return !is_unused(config, *type); };
  const bool runs_any = std::ranges::any_of(types, is_used);
  for (const auto& type : types) {
    if (is_used(type) || !runs_any) SHOAL_TRYV(type_policy(config, *type));
  }
  return success();
}

Result<void> check_no_heir(const config::Config& config, const std::string& type) {
  const config::EntityType* heir = type_of_log(config, type);
  if (heir != nullptr && heir->name != type) {
    return error(ErrorCode::bad_config,
                 "types.{0}.renamed_from is \"{1}\", but a module still provides type {1}: use the module's "
                 "version that has type {0} instead, or remove that key",
                 heir->name, type);
  }
  return success();
}

Result<engine::TypePolicy> type_policy(const config::Config& config, const modules::EntityType& type) {
  SHOAL_TRYV(check_no_heir(config, type.name));
  SHOAL_TRY(policy, read_policy(config::settings_of(config, type.name), type));
  SHOAL_TRYV(read_replication(config, type, policy));
  read_pipeline(config, type.name, policy);
  read_memory_pressure(config, config::settings_of(config, type.name), policy);
  policy.intervals = commit_intervals_of(config, type.name);
  if (type.behaviour.takes_alarms() && !policy.is_timed) {
    return error(
        ErrorCode::bad_config,
        "type {0} has windows or on_alarm, but does not run on event time: set `time` in its sources, "
        "or set types.{0}.upstream",
        type.name);
  }
  policy.definition = config.definition_of(type.name);
  policy.requests.longest_window_ms = config::EntityType().request_window_ms;
  for (const config::EntityType& other : config.types) {
    policy.requests.longest_window_ms =
        std::max<std::int64_t>(policy.requests.longest_window_ms, other.request_window_ms);
  }
  if (policy.durability == engine::Durability::none) return policy;
  for (const config::EntityType& other : config.types) {
    if (other.name == type.name || other.durability == config::Durability::none ||
        journal::type_number(log_name_of(config, other.name)) != type.number) {
      continue;
    }
    return error(ErrorCode::bad_config, "the types " + type.name + " and " + other.name +
                                            " have the same number in the journal: give one of them another "
                                            "name, or the durability \"none\"");
  }
  return policy;
}

}  // namespace shoal::control
