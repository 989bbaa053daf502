#include "host/features/calls/foreign_types.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "host/api/json_codec.hpp"
#include "host/config/type_settings.hpp"
#include "host/sharding/conversion.hpp"
#include "host/sources/cluster_type.hpp"

namespace shoal::control {

template <>
struct MemberText<management::TypeDescription> {
  static std::string encode(const management::TypeDescription& type) {
    return management::write_json(management::value_of(type));
  }
  static Result<management::TypeDescription> decode(std::string_view json) {
    return management::read_type_description(json);
  }
};

namespace {

// Takes a type's name, and the number of the caller's table of homes.
constexpr MemberMethod<std::string, std::uint64_t, management::TypeDescription> messages_call{"messages"};
constexpr std::chrono::milliseconds question_timeout{3'000};
constexpr std::chrono::milliseconds question_pause{200};

std::vector<cluster::Uid> owners_of(const sharding::HomeTable::Type& type) {
  std::set<cluster::Uid> owners;
  for (const sharding::Home& home : type.homes) {
    if (home.owner.exists()) owners.insert(home.owner.member);
  }
  return {owners.begin(), owners.end()};
}

// Has the messages of both versions while the module is being replaced. Requires: there is a version.
management::TypeDescription description_of(const modules::Rollout& rollout) {
  const modules::EntityType& newest = *rollout.newest();
  management::TypeDescription type{{newest.name, {}}, newest.module_version};
  if (newest.generation) type.schemas = newest.generation->schemas();
  for (const auto* generation : {rollout.old_type.get(), rollout.new_type.get()}) {
    if (generation == nullptr) continue;
    for (const modules::MessageType& message : generation->messages()) {
      if (std::ranges::count(type.messages, message.name, &management::MessageInfo::name) == 0)
        type.messages.push_back({message.name, message.codec, message.flags});
    }
  }
  return type;
}

Result<engine::Catalogue::Entry> entry_of(const config::Config& config, const sharding::HomeTable& table,
                                          const sharding::TypeSpec& spec,
                                          const Result<management::TypeDescription>& type) {
  if (!type) return type.error();
  const modules::NamedType names{spec.name, log_name_of(config, spec.name)};
  const sharding::HomeTable::Type* listed = table.find(host_sharding::to_sharding(names.number));
  if (listed == nullptr || listed->spec.name != spec.name)
    return error(ErrorCode::bad_config, "set types.{}.renamed_from as on that member", spec.name);
  SHOAL_TRY(placement, engine::Placement::of(spec.shards, spec.partitioner));
  std::vector<modules::MessageType> messages;
  for (const management::MessageInfo& one : type.value().messages)
    messages.push_back({one.name, one.codec, one.flags});
  return engine::Catalogue::Entry{std::make_shared<const modules::KnownType>(names, messages),
                                  std::move(placement), spec.has_log()};
}

}  // namespace

void ForeignTypes::attach(OtherMembers& others) {
  others.serve(messages_call, [this](const std::string& type, std::uint64_t table_number,
                                     const auto& respond) { respond(messages_for(type, table_number)); });
}

// The caller caches the answer until the deployment in its table changes, so the answer must not be outdated.
Result<management::TypeDescription> ForeignTypes::messages_for(const std::string& type,
                                                               std::uint64_t table_number) const {
  const auto open = types_.find(type);
  const auto rollout = open == nullptr ? nullptr : open->rollout->current();
  if (rollout == nullptr || rollout->newest() == nullptr)
    return error(ErrorCode::unavailable, "that member does not currently provide the type");
  const auto table = shards_.view()->table;
  if (table->version().number < table_number ||
      table->is_ahead_of(host_sharding::deployment_of(*rollout), type))
    return error(ErrorCode::unavailable, "that member has not applied the module's deployment yet");
  return description_of(*rollout);
}

Result<management::TypeDescription> ForeignTypes::description(const std::string& type) const {
  if (const auto open = types_.find(type)) {
    if (const auto rollout = open->rollout->current(); rollout->newest() != nullptr)
      return description_of(*rollout);
  }
  const auto view = shards_.view();
  const sharding::HomeTable::Type* of = view ? sources::find_in_table(*view, type) : nullptr;
  if (of == nullptr) return shards_.why_not_open(type);
  const std::lock_guard lock(mutex_);
  const auto asked = questions_.find(type);
  if (asked == questions_.end() || asked->second.learnt != subject_of(*view->table, *of))
    return error(ErrorCode::unavailable, "this host is fetching the messages of type {}: try again", type);
  return asked->second.description;
}

bool ForeignTypes::has_module_of(const std::string& type) const {
  const auto open = types_.find(type);
  return open != nullptr && open->rollout->current()->newest() != nullptr;
}

ForeignTypes::Subject ForeignTypes::subject_of(const sharding::HomeTable& table,
                                               const sharding::HomeTable::Type& type) {
  Subject subject{type.spec, {}, owners_of(type)};
  for (const auto& [module, deployment] : table.deployments()) {
    if (deployment.names(type.spec.name)) subject.deployments.push_back(deployment.version);
  }
  return subject;
}

bool ForeignTypes::is_outdated(const std::string& type) const {
  const auto view = shards_.view();
  const sharding::HomeTable::Type* of = view ? sources::find_in_table(*view, type) : nullptr;
  if (of == nullptr || has_module_of(type)) return false;
  const std::lock_guard lock(mutex_);
  const auto asked = questions_.find(type);
  return asked == questions_.end() || asked->second.learnt != subject_of(*view->table, *of);
}

void ForeignTypes::poll(Clock::time_point now) {
  const auto view = shards_.view();
  if (!view) return;
  for (const auto& [number, type] : view->table->types()) {
    if (has_module_of(type.spec.name)) continue;
    lanes_.expect_type(type.spec.name);
    const Subject subject = subject_of(*view->table, type);
    std::unique_lock lock(mutex_);
    Question& question = questions_[type.spec.name];
    if (question.learnt == subject || now < question.due) continue;
    const std::vector<cluster::Uid>& owners = subject.owners;
    if (owners.empty()) continue;
    const management::MemberName home = name_in(*view, owners[question.count++ % owners.size()]);
    question.due = Clock::time_point::max();
    lock.unlock();
    messages_call.call(shards_, home, type.spec.name, view->table->version().number, question_timeout,
                       std::bind_front(&ForeignTypes::learn, this, subject, home));
  }
}

void ForeignTypes::learn(const Subject& subject, const management::MemberName& home,
                         Result<management::TypeDescription> description) {
  const sharding::TypeSpec& spec = subject.spec;
  Result<engine::Catalogue::Entry> entry =
      entry_of(*config_.get(), *shards_.view()->table, spec, description);
  if (entry) {
    // The lanes keep using the placement of a type that was open here, unless it was reopened with another.
    const auto open = types_.find(spec.name);
    if (open && open->shard_count == spec.shards && open->partitioner == spec.partitioner)
      entry.value().placement = open->placement;
    lanes_.make_known(entry.value());
    types_.add(entry.value());
    spdlog::info("type {} runs on other members; learned its message types from {}", spec.name, home.text());
  }
  const std::lock_guard lock(mutex_);
  Question& question = questions_[spec.name];
  question.due = Clock::now() + question_pause;
  if (entry) {
    question.learnt = subject;
    question.description = std::move(description).value();
  }
  question.failure = entry ? "" : " (" + home.text() + ": " + entry.error().message + ")";
}

std::string ForeignTypes::issue(const std::string& type) const {
  std::string text;
  const auto view = shards_.view();
  if (!view) return text;
  for (const auto& [number, of] : view->table->types()) {
    const std::string& name = of.spec.name;
    if ((!type.empty() && name != type) || types_.known(name) || owners_of(of).empty()) continue;
    text.append(text.empty() ? "" : "; ")
        .append("this host asks a home for the messages of type ")
        .append(name);
    const std::lock_guard lock(mutex_);
    if (const auto asked = questions_.find(name); asked != questions_.end()) text += asked->second.failure;
  }
  return text;
}

}  // namespace shoal::control
