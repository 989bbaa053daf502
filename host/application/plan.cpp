// This file implements plan_of, which changes.hpp declares.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "cluster/version.hpp"
#include "host/application/changes.hpp"
#include "host/application/elements.hpp"
#include "host/config/schema.hpp"
#include "host/config/source_keys.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::application {
namespace {

using config::Document;
using config::Effect;
using management::ApplicationChange;
using Element = Document::Element;
using Kind = Document::Kind;

// A host recovers about half a million entities per second, after a handover of the shards.
constexpr std::uint64_t handover_ms = 500;
constexpr std::uint64_t entities_per_ms = 500;

// A key that this build does not know has the default effect.
Effect effect_of(Kind kind, const std::string& key) {
  const config::Key* known = config::find_key(config::section_of(kind), key.substr(0, key.find('.')));
  return known == nullptr ? Effect::reopen : known->effect;
}

Element table_of(const Document& document, const std::string& type) {
  const Element* table = document.find(Kind::type, type);
  return table != nullptr ? *table : Element{Kind::type, type};
}

std::string log_of(const Element& type) {
  return type.keys.contains("renamed_from") ? text_of(type, "renamed_from") : type.name;
}

// See config::fitting_suffix.
std::optional<std::string_view> key_suffix_of(const Document& document, const std::string& type) {
  std::vector<config::Source> sources;
  for (const Element& element : document.elements) {
    if (element.kind != Kind::source) continue;
    config::Source& source = sources.emplace_back();
    source.type = type_of(element);
    source.id = text_of(element, "id");
    source.key_format = text_of(element, "key_format");
  }
  return fitting_suffix(sources, type);
}

void add_effect(ApplicationChange& change, const std::string& effect) {
  change.effect += (change.effect.empty() ? "" : "; ") + effect;
}

void require(ApplicationChange& change, const std::string& consent, const std::string& loss) {
  const auto found = std::ranges::find(change.consents, consent);
  if (found != change.consents.end()) {
    change.losses.at(static_cast<std::size_t>(found - change.consents.begin())) += " " + loss;
    return;
  }
  change.consents.push_back(consent);
  change.losses.push_back(loss);
}

void require_removal(ApplicationChange& change, std::string_view loss) {
  require(change, "remove=" + change.name, fmt::format("The {} {} {}.", change.kind, change.name, loss));
}

void require_late(ApplicationChange& change, const std::string& input, const std::string& type) {
  require(
      change, "dead-letters",
      fmt::format("The {} are late if they are behind the watermark that type {} has reached.", input, type));
}

class Planner {
 public:
  Planner(const Document& from, const Document& to, const RunningTypes& running)
      : from_(from), to_(to), running_(running) {}

  Result<Plan> plan() && {
    for (const auto& [name, type] : running_) check_durable(table_of(from_, name), type);
    for (const Element& element : from_.elements) check_offsets_name(element);
    if (!problems_.empty()) return error(ErrorCode::refused, std::move(problems_));
    for (const Difference& difference : compare(from_, to_)) {
      ApplicationChange change = change_of(difference);
      // Without the key, the type would become durable with its first state.
      if (change.keys.empty() && has_durability(difference.to) && !has_durability(difference.from))
        change.keys.push_back({"durability", "", value_of(difference.to, "durability")});
      if (change.keys.empty()) continue;
      if (difference.kind() == Kind::module) plan_module(difference, change);
      if (difference.kind() == Kind::type) plan_type(difference, change);
      if (difference.kind() == Kind::source) plan_source(difference, change);
      if (difference.kind() == Kind::sink && difference.is_removed)
        require_removal(change, "accepts no more emits; those already in a log still reach its topic");
      if (change.effect.empty()) change.effect = "no pause";
      plan_.changes.push_back(std::move(change));
    }
    return std::move(plan_);
  }

 private:
  const RunningType* find_running(const std::string& type) const {
    const auto found = running_.find(type);
    return found == running_.end() ? nullptr : &found->second;
  }

  // Empty if that is not known.
  std::string module_of(const std::string& type) const {
    const RunningType* running = find_running(type);
    return running != nullptr ? running->module : text_of(table_of(from_, type), "module");
  }

  bool leaves_with_module(const std::string& type) const {
    const std::string module = module_of(type);
    return from_.find(Kind::module, module) != nullptr && to_.find(Kind::module, module) == nullptr &&
           to_.find(Kind::type, type) == nullptr;
  }

  // Returns the type that continues the log of a durable type under another name, or null.
  const Element* heir_of(const Element& type) const {
    const auto found = std::ranges::find_if(to_.elements, [&](const Element& other) {
      return other.kind == Kind::type && other.name != type.name && is_durable(other) &&
             log_of(other) == log_of(type);
    });
    return is_durable(type) && found != to_.elements.end() ? &*found : nullptr;
  }

  // Whether the next table leaves the type with the shard count that it runs with. The partitions of a
  // source are compared with that count when the topics are checked.
  bool keeps_shards(const Element& next, const RunningType& running) const {
    if (next.keys.contains("shards")) return value_of(next, "shards") == std::to_string(running.shards);
    return has_source(to_, next.name) ||
           running.shards == (next.keys.contains("replicated") ? config::replicated_shards_default
                                                               : config::shards_default);
  }

  // `auto` detects a Kafka client's partitioner from the keys of the topics, and is murmur2 without any.
  bool keeps_partitioner(const Element& next, const RunningType& running) const {
    const std::string wanted = text_of(next, "partitioner");
    if (wanted != "auto") return wanted == running.partitioner;
    const auto suffix = key_suffix_of(to_, next.name);
    if (!suffix) return running.partitioner == "murmur2";
    return running.partitioner != "number" && config::suffix_of(running.partitioner) == *suffix;
  }

  void refuse(const std::string& text) { problems_ += (problems_.empty() ? "" : "\n") + text; }

  void check_durable(const Element& type, const RunningType& running) {
    if (!is_durable(type)) return;
    if (const Element* heir = heir_of(type)) return check_shard_function(type, *heir, running);
    if (leaves_with_module(type.name)) return;
    const Element* next = to_.find(Kind::type, type.name);
    if (next == nullptr || !is_durable(*next)) {
      refuse(
          fmt::format("types.{0}.durability cannot become \"none\" while module {1} provides the type, "
                      "because its log would be abandoned: keep durability = {2}. To remove the type, "
                      "remove the module, or first apply a version of it without the type",
                      type.name, running.module, value_of(type, "durability")));
    } else if (log_of(*next) != log_of(type)) {
      refuse(
          fmt::format("types.{}.renamed_from cannot change, because the log {} would be abandoned: keep "
                      "renamed_from = {}",
                      type.name, log_of(type), value_of(type, "renamed_from")));
    } else {
      check_shard_function(type, *next, running);
    }
  }

  void check_offsets_name(const Element& source) {
    const Element* next = source.kind == Kind::source ? to_.find(Kind::source, source.name) : nullptr;
    if (next == nullptr || value_of(*next, "offsets_name") == value_of(source, "offsets_name")) return;
    refuse(
        fmt::format("the offsets_name of source '{}' cannot change, because its records would run again: "
                    "keep offsets_name = {}",
                    source.name, value_of(source, "offsets_name")));
  }

  void check_shard_function(const Element& type, const Element& next, const RunningType& running) {
    const auto differs = [&](const char* key) { return value_of(type, key) != value_of(next, key); };
    const auto refuse_key = [&](const char* key, const std::string& value) {
      const std::string remedy = value.empty() ? "remove the key" : fmt::format("set {} = {}", key, value);
      refuse(fmt::format(
          "types.{}.{} cannot change, because it decides which shard's log has an entity's "
          "state: {}, or reshard the type by an export and an import (docs/operations/resharding.md)",
          next.name, key, remedy));
    };
    for (const char* key : {"workers", "id_separator"}) {
      if (differs(key)) refuse_key(key, value_of(type, key));
    }
    if (type.keys.contains("workers") || next.keys.contains("workers")) return;
    // The defaults of the following keys depend on whether the type has a source.
    const bool loses_source = has_source(from_, type.name) && !has_source(to_, next.name);
    if ((differs("shards") || differs("replicated") || loses_source) && !keeps_shards(next, running))
      refuse_key("shards", std::to_string(running.shards));
    const bool changes_keys = key_suffix_of(from_, type.name) != key_suffix_of(to_, next.name);
    if ((differs("partitioner") || changes_keys) && !running.partitioner.empty() &&
        !keeps_partitioner(next, running))
      refuse_key("partitioner", fmt::format("\"{}\"", running.partitioner));
  }

  void plan_module(const Difference& difference, ApplicationChange& change) {
    if (difference.is_removed)
      require_removal(change, "is unloaded, and its types stop; only durable types keep their states");
    const bool is_same_upload = difference.to.keys.contains("sha256") &&
                                value_of(difference.from, "sha256") == value_of(difference.to, "sha256");
    for (const std::string& key : difference.keys) {
      if (effect_of(Kind::module, key) == Effect::generation && !(key == "path" && is_same_upload))
        replace(difference.name(), change);
    }
  }

  void plan_type(const Difference& difference, ApplicationChange& change) {
    const std::string& name = difference.name();
    const RunningType* running = find_running(name);
    if (const Element* heir = heir_of(difference.from); heir != nullptr && difference.is_removed) {
      change.effect = fmt::format("type {} continues its log", heir->name);
      return;
    }
    if (leaves_with_module(name)) return;
    if (running != nullptr) change.action = "change";  // it runs with or without a table
    if (difference.is_removed && is_durable(difference.from))
      require_removal(change, "is removed; its log is kept, but no type reads it");
    bool reopens = false;
    for (const std::string& key : difference.keys) {
      const Effect effect = effect_of(Kind::type, key);
      if (effect == Effect::generation) replace(module_of(name), change);
      reopens = reopens || (effect == Effect::reopen && !is_in_effect(difference, key));
    }
    if (reopens) reopen(name, change);
    plan_upstream(difference, change);
  }

  // Whether the type has watermarks already, and keeps them.
  bool stays_timed(const std::string& type) const { return is_timed(from_, type) && is_timed(to_, type); }

  void plan_upstream(const Difference& difference, ApplicationChange& change) const {
    const std::string& name = difference.name();
    if (!stays_timed(name)) return;
    const std::set<std::string> before = upstream_of(difference.from);
    const std::set<std::string> after = upstream_of(difference.to);
    for (const std::string& sender : after) {
      if (!before.contains(sender)) require_late(change, "tells of type " + sender, name);
    }
    for (const std::string& sender : before) {
      if (after.contains(sender)) continue;
      require(
          change, "dead-letters",
          fmt::format("Any further tells of type {} fail if type {} needs their event time.", sender, name));
    }
  }

  void plan_source_time(const Difference& difference, ApplicationChange& change) const {
    const std::string type = type_of(difference.to);
    if (difference.is_removed || !stays_timed(type)) return;
    for (const char* key : {"type", "topics", "partitions", "time"}) {
      if (value_of(difference.from, key) != value_of(difference.to, key))
        return require_late(change, "records of source " + difference.name(), type);
    }
  }

  void plan_source_ids(const Difference& difference, ApplicationChange& change) const {
    const std::string type = type_of(difference.to);
    if (difference.is_added || difference.is_removed || type != type_of(difference.from) ||
        !is_durable(table_of(from_, type)))
      return;
    if (std::ranges::count(difference.keys, "key_format") + std::ranges::count(difference.keys, "id") == 0)
      return;
    require(change, "stored-data",
            fmt::format(
                "The records of source {} may get other entity ids, and then miss their entities' states.",
                difference.name()));
  }

  // Whether the key only spells out, or stops spelling out, what the type already runs with.
  bool is_in_effect(const Difference& difference, const std::string& key) const {
    if (value_of(difference.from, key) == value_of(difference.to, key)) return true;
    const RunningType* running = find_running(difference.name());
    if (running == nullptr) return false;
    if (key == "partitioner") return keeps_partitioner(difference.to, *running);
    // A type that is not durable adopts the partition count of its first source.
    const bool adopts = !is_durable(difference.from) && !difference.to.keys.contains("shards") &&
                        has_source(to_, difference.name()) && !has_source(from_, difference.name());
    return key == "shards" && !adopts && keeps_shards(difference.to, *running);
  }

  // Whether a running type starts or stops hashing its ids as integers.
  bool adopts_keys(const std::string& type) const {
    const Element next = table_of(to_, type);
    return find_running(type) != nullptr && !is_durable(next) && !next.keys.contains("partitioner") &&
           key_suffix_of(from_, type).value_or("") != key_suffix_of(to_, type).value_or("");
  }

  void plan_source(const Difference& difference, ApplicationChange& change) {
    plan_source_time(difference, change);
    plan_source_ids(difference, change);
    // An open shard's watermark would not wait for the partitions of a new source.
    const bool has_time = difference.to.keys.contains("time");
    if (difference.is_added && !has_time && !adopts_keys(type_of(difference.to))) return;
    if (difference.is_removed) require_removal(change, "stops reading; its offsets are kept");
    for (const std::string& type : std::set{type_of(difference.from), type_of(difference.to)}) {
      if (!type.empty() && !leaves_with_module(type) && heir_of(table_of(from_, type)) == nullptr)
        reopen(type, change);
    }
  }

  // Crashes count against a module's file and settings.
  void replace(const std::string& module, ApplicationChange& change) {
    if (from_.find(Kind::module, module) == nullptr || to_.find(Kind::module, module) == nullptr ||
        !plan_.replaced_modules.insert(module).second)
      return;
    for (const auto& [name, type] : running_) {
      if (type.module != module) continue;
      if (type.is_suspended) add_effect(change, "ends the suspension of type " + name);
      if (type.has_parked)
        add_effect(change, "unparks any entities of type " + name + " that crashes have parked");
    }
  }

  void reopen(const std::string& type, ApplicationChange& change) {
    plan_.reopened_types.insert(type);
    const RunningType* running = find_running(type);
    // A type that the application has not named may be loaded without being open.
    Element table = table_of(from_, type);
    if (!is_durable(table)) table.keys.erase("durability");
    const bool is_named = !table.keys.empty() || has_source(from_, type);
    if (running == nullptr || (running->shards == 0 && !is_named)) return;
    const std::uint64_t pause_ms = handover_ms + running->entities_max / entities_per_ms;
    const std::uint64_t seconds = (pause_ms + 500) / 1'000;
    change.pause_ms = std::max(change.pause_ms, pause_ms);
    add_effect(change, fmt::format("reopens {} shard{}{}, about {} s", running->shards,
                                   running->shards == 1 ? "" : "s",
                                   change.kind == "type" ? "" : " of type " + type, seconds));
    if (running->has_parked && !is_durable(table_of(from_, type)))
      add_effect(
          change,
          fmt::format("unparks any entities that an operator has parked, unless types.{}.parked lists them",
                      type));
    if (!is_durable(table_of(from_, type)) && (running->has_state || !is_durable(table_of(to_, type))))
      require(change, "reset",
              fmt::format("The entities of type {} are not durable, and lose their state.", type));
    if (pause_ms > pause_ms_max)
      require(change, "pause", fmt::format("Type {} processes no messages for about {} s.", type, seconds));
  }

  const Document& from_;
  const Document& to_;
  const RunningTypes& running_;
  Plan plan_;
  std::string problems_;
};

}  // namespace

Result<Plan> plan_of(const Document& from, const Document& to, const RunningTypes& running) {
  return Planner(from, to, running).plan();
}

}  // namespace shoal::application
