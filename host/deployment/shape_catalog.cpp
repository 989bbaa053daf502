#include "host/deployment/shape_catalog.hpp"

#include <fmt/core.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "host/config/type_settings.hpp"
#include "shoal/detail/partitioners.hpp"
#include "shoal/json.hpp"

namespace shoal::deployment {

namespace {

using Way = Arrival::Way;

constexpr std::size_t conflicts_listed_max = 3;

template <class Value>
std::string json_of(const Value& value) {
  return shoal::encode(shoal::json, value);
}

template <class Value>
std::uint32_t digest_of(const Value& value) {
  return detail::murmur2(json_of(value));
}

// Both shapes are part of the name, so that it covers neither a later reader nor a later writer.
std::string consent_for(const Arrival::Type& type, const StoredValue& stored) {
  std::vector<StoredValue> change{stored};
  if (const StoredValue* read = type.shapes.find(stored)) change.push_back(*read);
  return fmt::format("stored-data={}.{}:{:08x}", type.shapes.type,
                     stored.name.empty() ? "state" : stored.name, digest_of(change));
}

// A module that has run with the SDK of 0.3.0 has left the digest of a coarser description.
Reader history_of(const Arrival::Type& type, const std::vector<std::uint32_t>& readers) {
  const auto has_run = [&](const auto& values) { return std::ranges::count(readers, digest_of(values)) > 0; };
  return has_run(type.shapes.values) || has_run(type.shapes.coarse_values()) ? Reader::returning
                                                                             : Reader::unknown;
}

// A replacement ends with a checkpoint, after which the log has no events, and only states that the remaining
// generation has saved. An entity whose state cannot be reverted keeps the replacement from ending.
bool is_converted(const Arrival& arrival, const Arrival::Type& type, const StoredValue& stored) {
  if (arrival.way == Way::start) return false;
  const StoredValue* read = type.shapes.find(stored);
  return stored.role == StoredValue::Role::event ||
         (stored.role == StoredValue::Role::state && read != nullptr &&
          read->current().number < stored.current().number);
}

// Returns the value as the last release with the highest version has stored it, or null.
const StoredValue* former_of(const StoredValue& read, const std::vector<StoredValue>& stored) {
  const StoredValue* former = nullptr;
  for (const StoredValue& one : stored) {
    if (one.role != read.role || one.name != read.name) continue;
    if (former == nullptr || former->current().number <= one.current().number) former = &one;
  }
  return former;
}

// The coordinator keeps a shard from a host that lacks its state version, but it knows of no other change.
std::string missing_way_back(const Arrival& arrival, const Arrival::Type& type, const StoredValue& read,
                             const StoredValue& former) {
  std::string_view remedy;
  if (former.current().number == read.current().number) {
    const TypeShapes returning{type.shapes.type, {former}, type.shapes.is_python};
    if (type.durability == config::Durability::none || is_converted(arrival, type, former) ||
        !misreading(former, type.shapes, Reader::unknown).empty() ||
        misreading(read.written(), returning, Reader::returning).empty())
      return "";
    remedy = "add a version with migrate and revert";
  } else {
    const StoredValue::Version* back = read.find(former.current().number);
    if (read.role != StoredValue::Role::rows || former.current().number > read.current().number ||
        (back != nullptr && back->is_written))
      return "";
    remedy = "add revert";
  }
  return fmt::format(
      "would store {} so that the former release cannot read them, in a rolling update or after "
      "a rollback: {}",
      subject_of(read), remedy);
}

}  // namespace

bool Arrival::has_logs() const {
  return std::ranges::any_of(types,
                             [](const Type& type) { return type.durability != config::Durability::none; });
}

Arrival arrival_of(const config::Config& config, Way way, std::string_view shapes,
                   std::string_view replaced) {
  Arrival arrival{way, {}, way != Way::start || config.cluster.is_on()};
  const auto declared = modules::read_stored_shapes(shapes);
  if (!declared) return arrival;
  const auto running = modules::read_stored_shapes(replaced).value_or(modules::StoredShapes{});
  std::set<std::string> names;
  for (const auto& collection : declared->collections) names.insert(collection.type);
  for (const std::string& name : names) {
    Arrival::Type& type = arrival.types.emplace_back(
        Arrival::Type{log_name_of(config, name), durability_of(config, name), declared->of(name)});
    for (const StoredValue& value : running.of(name).values) type.carried.push_back(value.written());
  }
  for (const config::EntityType& type : config.types) {
    std::string log = log_name_of(config, type.name);
    if (type.durability != config::Durability::none &&
        std::ranges::count(arrival.types, log, &Arrival::Type::log) == 0)
      arrival.other_logs.push_back(std::move(log));
  }
  return arrival;
}

bool Conflict::is_allowed_by(const std::vector<std::string>& consents) const {
  return std::ranges::any_of(consents, [this](const std::string& given) {
    return given == consent || given == (is_one_way ? "one-way" : "stored-data");
  });
}

std::string text_of(const std::vector<Conflict>& conflicts) {
  std::vector<std::string_view> reasons;
  std::vector<std::string_view> consents;
  for (const Conflict& conflict : conflicts) {
    if (reasons.size() < conflicts_listed_max) reasons.push_back(conflict.reason);
    consents.push_back(conflict.consent);
  }
  return fmt::format("{}{} (in the hosts' own files, the consent is application.allow = [\"{}\"])",
                     fmt::join(reasons, "; "), reasons.size() < conflicts.size() ? "; and more" : "",
                     fmt::join(consents, "\", \""));
}

Result<ShapeCatalog> ShapeCatalog::decode(std::string_view text) {
  ShapeCatalog catalog;
  try {
    if (!text.empty()) catalog.logs_ = shoal::decode<decltype(logs_)>(shoal::json, text);
  } catch (const DecodeError& why) {
    return error(ErrorCode::bad_config, "the stored shapes are damaged: {}", why.what());
  }
  for (const auto& [name, log] : catalog.logs_) {
    if (!std::ranges::all_of(log.values, &StoredValue::is_valid))
      return error(ErrorCode::bad_config, "the stored shapes of {} are damaged", name);
  }
  return catalog;
}

std::string ShapeCatalog::encode() const { return json_of(logs_); }

std::vector<Conflict> ShapeCatalog::conflicts(const Arrival& arrival,
                                              const std::vector<std::string>& consents) const {
  std::vector<Conflict> found;
  for (const Arrival::Type& type : arrival.types) {
    const auto known = logs_.find(type.log);
    Log log = known != logs_.end() ? known->second : Log{};
    for (const StoredValue& value : type.carried) {
      if (std::ranges::count(log.values, value) == 0) log.values.push_back(value);
    }
    std::set<std::pair<StoredValue::Role, std::string>> noted;
    const auto note = [&](const StoredValue& value, const std::string& problem, bool is_one_way) {
      if (problem.empty() || !noted.emplace(value.role, value.name).second) return;
      Conflict conflict{consent_for(type, value), fmt::format("type {} {}", type.shapes.type, problem),
                        is_one_way};
      if (!conflict.is_allowed_by(consents)) found.push_back(std::move(conflict));
    };
    // Without a log, nothing says who has run before, and an operator may let unreadable entities start
    // empty.
    const bool is_lenient =
        known == logs_.end() && (arrival.way == Way::rollback || std::ranges::count(consents, "reset") > 0);
    const Reader history = is_lenient ? Reader::fallible : history_of(type, log.readers);
    for (auto stored = log.values.rbegin(); stored != log.values.rend(); ++stored) {
      if (!is_converted(arrival, type, *stored))
        note(*stored, misreading(*stored, type.shapes, history), false);
    }
    if (!arrival.meets_former || history != Reader::unknown) continue;
    for (const StoredValue& read : type.shapes.values) {
      if (const StoredValue* former = former_of(read, log.values))
        note(*former, missing_way_back(arrival, type, read, *former), true);
    }
  }
  return found;
}

std::vector<Conflict> ShapeCatalog::renames(const Arrival& arrival,
                                            const std::vector<std::string>& consents) const {
  std::vector<std::string_view> new_types;
  for (const Arrival::Type& type : arrival.types) {
    if (!logs_.contains(type.log)) new_types.push_back(type.shapes.type);
  }
  std::vector<Conflict> found;
  if (arrival.way != Way::start || new_types.empty() || std::ranges::count(consents, "drop-type") > 0)
    return found;
  for (const std::string& name : arrival.other_logs) {
    const auto known = logs_.find(name);
    if (known == logs_.end() || known->second.module != arrival.module) continue;
    const std::string& type = known->second.type;
    if (std::ranges::count(consents, "remove=" + type) > 0) continue;
    found.push_back(
        {"remove=" + type,
         fmt::format(
             "this file no longer has the durable type {0}, and type {1} would start empty: if {0} was "
             "renamed, replace its table by [types.{2}] with its keys and renamed_from = \"{3}\"; "
             "otherwise consent to its removal, which keeps its log",
             type, fmt::join(new_types, " or "), new_types.size() == 1 ? new_types.front() : "NAME", name)});
  }
  return found;
}

void ShapeCatalog::add(const Arrival& arrival) {
  for (const Arrival::Type& type : arrival.types) {
    if (type.durability == config::Durability::none) continue;
    Log& log = logs_[type.log];
    log.type = type.shapes.type;
    if (!arrival.module.empty()) log.module = arrival.module;
    for (const StoredValue& value : type.shapes.values) {
      if (value.role == StoredValue::Role::event && type.durability != config::Durability::events) continue;
      const StoredValue written = value.written();
      if (std::ranges::count(log.values, written) > 0) continue;
      const auto is_same_version = [&](const StoredValue& one) {
        return one.role == value.role && one.name == value.name &&
               one.current().number == value.current().number;
      };
      if (std::cmp_greater_equal(std::ranges::count_if(log.values, is_same_version), shapes_per_version_max))
        log.values.erase(std::ranges::find_if(log.values, is_same_version));
      log.values.push_back(written);
    }
    const std::uint32_t reader = digest_of(type.shapes.values);
    if (std::ranges::count(log.readers, reader) > 0) continue;
    if (log.readers.size() >= readers_max) log.readers.erase(log.readers.begin());
    log.readers.push_back(reader);
  }
}

void ShapeCatalog::accept(const Arrival& arrival) {
  // The module has given up the logs that `add` does not claim again.
  for (auto& [name, log] : logs_) {
    if (log.module == arrival.module) log.module.reset();
  }
  for (const Arrival::Type& type : arrival.types) {
    const auto known = logs_.find(type.log);
    if (known == logs_.end()) continue;
    Log& log = known->second;
    const Reader history = history_of(type, log.readers);
    std::erase_if(log.values, [&](const StoredValue& stored) {
      if (misreading(stored, type.shapes, history).empty()) return false;
      if (!is_converted(arrival, type, stored)) log.readers.clear();
      return true;
    });
  }
  add(arrival);
}

std::vector<std::string> ShapeCatalog::logs() const {
  std::vector<std::string> names;
  for (const auto& [name, log] : logs_) names.push_back(name);
  return names;
}

std::optional<std::string> ShapeCatalog::log_of(const std::string& type) const {
  const auto found = std::ranges::find_if(logs_, [&](const auto& log) { return log.second.type == type; });
  return found == logs_.end() ? std::nullopt : std::optional(found->first);
}

}  // namespace shoal::deployment
