#include "host/loading/module_fit.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>

#include "host/config/type_settings.hpp"
#include "host/loading/type_policies.hpp"
#include "host/modules/stored_shapes.hpp"
#include "host/modules/type_state.hpp"
#include "host/sources/source_message.hpp"
#include "shoal/json.hpp"

namespace shoal::control {

namespace {

// A part of the document of `shoal.schema/1`.
struct DeclaredSinks {
  std::map<std::string, std::set<std::string>> sinks;  // by type
  SHOAL_FIELDS(DeclaredSinks, sinks)
};

// The document is optional, and so is its member `sinks`.
DeclaredSinks declared_sinks(const modules::Generation& generation) {
  try {
    return shoal::decode<DeclaredSinks>(shoal::json, generation.schemas());
  } catch (const DecodeError&) {
    return {};
  }
}

}  // namespace

deployment::Signature::Type signature_of(const modules::EntityType& type) {
  const modules::Behaviour& behaviour = type.behaviour;
  deployment::Signature::Type shown{behaviour.may_block(), behaviour.keeps_state(), behaviour.state_version(),
                                    behaviour.state_version_min()};
  for (const modules::MessageType& message : type.messages()) shown.codecs[message.name] = message.codec;
  shown.has_rows = behaviour.has_rows();
  shown.has_state = modules::has_state(type);
  shown.has_events = behaviour.event_count() > 0;
  if (behaviour.takes_replies()) shown.handlers.emplace("on_reply");
  if (behaviour.takes_timers()) shown.handlers.emplace("on_timer");
  if (behaviour.takes_receive_timeouts()) shown.handlers.emplace("on_receive_timeout");
  if (behaviour.takes_reminders()) shown.handlers.emplace("on_reminder");
  if (behaviour.takes_alarms()) shown.handlers.emplace("on_alarm");
  return shown;
}

deployment::Signature signature_of(const modules::Registry::Begun& begun) {
  deployment::Signature signature{{}, !begun.strategies.empty()};
  signature.stored_shapes = begun.generation->stored_shapes();
  for (const auto& format : begun.formats) signature.formats.insert(format->name);
  DeclaredSinks declared = declared_sinks(*begun.generation);
  for (const auto& type : begun.types) {
    deployment::Signature::Type& shown = signature.types[type->name] = signature_of(*type);
    shown.sinks = std::move(declared.sinks[type->name]);
  }
  const auto shapes = modules::read_stored_shapes(signature.stored_shapes).value_or(modules::StoredShapes{});
  for (const modules::StoredShapes::Value& value : shapes.values) {
    if (!signature.types.contains(value.type)) continue;
    std::set<std::string>& handlers = signature.types[value.type].handlers;
    if (value.role == "named-only") handlers.erase(value.name);
    // These stay out of the stored shapes, for which a host of 0.3.0 would refuse the same bundle.
    if (value.role == "awaits") handlers.insert(fmt::format("@shoal.on_reply(name=\"{}\")", value.name));
  }
  return signature;
}

Result<void> check_fit(const config::Config& config, const modules::Registry::Begun& begun) {
  SHOAL_TRYV(check_settings(config, begun.types));
  for (const config::Source& source : config.sources) {
    for (const auto& type : begun.types) {
      if (type->name == source.type) SHOAL_TRYV(sources::source_message(source, *type));
    }
    for (const auto& format : begun.formats) {
      if (format->reads() || (format->name != source.format && format->name != source.key_format)) continue;
      return error(ErrorCode::bad_config,
                   "source '{}' has format {}, which cannot read records: choose another", source.name,
                   format->name);
    }
    if (source.notified_module() == begun.generation->id() && begun.generation->offsets() == nullptr) {
      return error(ErrorCode::bad_config, "source '{}' {} module {}, which provides no offset storage",
                   source.name, source.listener.empty() ? "stores its offsets in" : "has its listener in",
                   source.notified_module());
    }
  }
  return success();
}

bool is_unused(const config::Config& config, const std::string& name,
               const deployment::Signature::Type& type) {
  return is_unused(config, name, type.has_rows || type.handlers.contains("on_alarm"));
}

std::vector<MissingSink> missing_sinks(const config::Config& config, const deployment::Signature& signature) {
  std::vector<MissingSink> missing;
  for (const auto& [name, type] : signature.types) {
    for (const std::string& sink : type.sinks) {
      if (std::ranges::count(config.sinks, sink, &config::Sink::name) == 0 && !is_unused(config, name, type))
        missing.push_back({name, sink});
    }
  }
  return missing;
}

void add_fit_warnings(const config::Config& config, const std::vector<RunningGeneration>& all,
                      std::vector<management::HealthIssue>& warnings) {
  for (const RunningGeneration& one : all) {
    for (const auto& [type, sink] : missing_sinks(config, *one.signature)) {
      warnings.push_back({.code = "sink_missing",
                          .cause = fmt::format("type {} of module {} {} emits to sink '{}'", type, one.module,
                                               one.generation->version(), sink)});
    }
    for (const std::string& metric : one.generation->overflowed_metrics())
      warnings.push_back({.code = "metric_overflow", .cause = metric + " of module " + one.module});
  }
  const bool knows_all_types = std::ranges::all_of(config.modules, [&](const config::Module& module) {
    return std::ranges::count(all, module.name, &RunningGeneration::module) > 0;
  });
  const std::vector<deployment::Correspondent> correspondents(all.begin(), all.end());
  for (const deployment::MessageMismatch& mismatch : message_mismatches(correspondents)) {
    if (mismatch.receiver != nullptr || knows_all_types)
      warnings.push_back({.code = "message_mismatch", .cause = mismatch.text});
  }
}

Result<void> check_canary(const config::Config& current, const config::Config& next,
                          const modules::Registry::Begun& old_one) {
  for (const auto& type : old_one.types) {
    if (durability_of(current, type->name) == durability_of(next, type->name)) continue;
    return error(ErrorCode::refused, "the durability of type {} changes", type->name);
  }
  return check_settings(next, old_one.types);
}

}  // namespace shoal::control
