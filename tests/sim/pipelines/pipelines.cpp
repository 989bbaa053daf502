#include "tests/sim/pipelines/pipelines.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"
#include "tests/modules/fixtures/builds.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::sim::pipelines {

namespace {

struct StageModule {
  StageModule() { SHOAL_ASSERT(registry.load(tests::test_module("stages"), {}, {}).has_value()); }

  std::function<void(std::string_view)> on_log;
  tests::TestDirectory directory;
  modules::Registry registry{
      modules::Registry::Options{directory / "copies",
                                 [this](shoal_log_level, std::string_view, std::string_view text) {
                                   if (on_log) on_log(text);
                                 },
                                 "0.1.0"}};
};

StageModule& stage_module() {
  static StageModule module;
  return module;
}

engine::Message message_to(const std::string& entity, std::string body) {
  engine::Message message;
  message.type = stage_modules().find_type(entity.substr(0, entity.find('/')))->number;
  message.id = entity.substr(entity.find('/') + 1);
  message.shard = ShardId{static_cast<std::uint32_t>(entity.back() - '0')};
  message.message = modules::message_number("do");
  message.body = std::move(body);
  return message;
}

}  // namespace

const modules::Registry& stage_modules() { return stage_module().registry; }

engine::DeadLetterRoutes routes_to(engine::OutputIndex output) {
  engine::DeadLetterRoutes routes;
  for (const char* type : {"script", "diary", "board"})
    routes.defaults[stage_modules().find_type(type)->number] = output;
  return routes;
}

Pipelines::Pipelines(Options options) : options_(std::move(options)) {
  stage_module().on_log = [this](std::string_view turn) {
    if (tests::Build::is_turn_doomed) return;  // a log line is the one effect that the host cannot discard
    options_.trace("a turn runs " + std::string(turn));
    oracle_.logged(turn);
  };
  options_.topics->on_commit = std::bind_front(&Pipelines::committed, this);
}

Pipelines::~Pipelines() { stage_module().on_log = {}; }

void Pipelines::append(StepNumber record) {
  const Step& step = oracle_.step(record);
  const std::size_t slash = step.entity.find('/');
  if (grown_count_ > 0 && step.is_durable() && options_.chance->once_in(2))
    grown_partitions_.try_emplace(step.entity,
                                  options_.chance->below(static_cast<std::uint64_t>(grown_count_)));
  const auto grown = grown_partitions_.find(step.entity);
  const MemoryTopics::PartitionKey key{
      step.entity.substr(0, slash) + options_.topic_suffix,
      grown == grown_partitions_.end() ? step.entity.back() - '0' : grown->second};
  options_.trace("a record for " + step.entity + ": " + step.body);
  options_.topics->partition(key.first, key.second)
      .records.push_back({step.entity.substr(slash + 1), step.body,
                          grown_count_ > 0 ? static_cast<std::int64_t>(record) : 0});
  partitions_[key].records.push_back(record);
}

void Pipelines::committed(const MemoryTopics::PartitionKey& key, std::int64_t next) {
  for (Partition& partition = partitions_[key]; partition.committed < next; ++partition.committed)
    oracle_.committed(partition.records.at(static_cast<std::size_t>(partition.committed)));
}

void Pipelines::draw_floods() {
  Chance& chance = *options_.chance;
  std::vector<std::string> chain(1 + chance.below(3));
  for (std::string& entity : chain) entity = maker_.draw_durable_entity();
  chain.push_back(chance.once_in(3) ? maker_.draw_durable_entity() : chain.front());
  for (std::size_t at = 0; at + 1 < chain.size(); ++at)
    flood({maker_.draw_entity(), chain[at], chain[at + 1]});
}

// Most repeats are of a recent request, whose first attempt may still be under way.
void Pipelines::send_request(const Gateway& gateway) {
  Chance& chance = *options_.chance;
  if (!keyed_.empty() && chance.once_in(3)) {
    const std::size_t recent = chance.once_in(4) ? keyed_.size() : std::min<std::size_t>(keyed_.size(), 3);
    const StepNumber request = keyed_[keyed_.size() - 1 - chance.below(recent)];
    return attempt(gateway, chance.once_in(8) ? maker_.rival_of(request) : request);
  }
  const StepNumber request = maker_.request();
  if (oracle_.step(request).has_key) keyed_.push_back(request);
  attempt(gateway, request);
}

void Pipelines::attempt(const Gateway& gateway, StepNumber request) {
  const Step& step = oracle_.step(request);
  engine::Message message = message_to(step.entity, step.body);
  if (step.has_key) message.request_id = "key " + std::to_string(step.rival == 0 ? request : step.rival);
  if (step.wants_receipt) message.receipt = engine::Receipt::processed;
  const std::uint64_t number = ++attempt_count_;
  const std::string name = "attempt " + std::to_string(number) + " of request " + std::to_string(request);
  options_.trace(name + " for " + step.entity + (step.wants_receipt ? ", a tell" : "") + ", " +
                 std::to_string(step.timeout_ms) + " ms, " + message.request_id + ": " + step.body);
  message.on_reply = [this, number, name](const Result<engine::Reply>& reply) {
    const auto open = open_.extract(number);
    if (open.empty()) return options_.oracle.breach("one reply: " + name + " ends twice");
    const Gateway::State state = open.mapped().second.state();
    if (state == Gateway::State::gone) return;
    options_.trace(name + " ends: " + (reply ? reply.value().body : reply.error().message));
    if (reply) ++answers_;
    oracle_.ended({open.mapped().first, state == Gateway::State::steady}, reply);
  };
  open_.try_emplace(number, request, gateway);
  if (gateway.put(message, step.timeout_ms)) return oracle_.attempted(request);
  open_.erase(number);
}

std::string Pipelines::unfinished() const {
  if (std::string found = oracle_.unfinished(); !found.empty()) return found;
  for (const auto& [number, open] : open_) {
    if (open.second.state() != Gateway::State::gone)
      return "one reply: attempt " + std::to_string(number) + " has not ended";
  }
  return unread_.empty() ? "" : *unread_.begin() + " does not say its history";
}

void Pipelines::read_histories(const Gateway& gateway) {
  for (const std::string& entity : maker_.durable_entities()) {
    engine::Message message = message_to(entity, "read");
    message.on_reply = [this, entity](const Result<engine::Reply>& reply) {
      if (!reply) return;
      histories_[entity] = reply.value().body;
      unread_.erase(entity);
    };
    unread_.insert(entity);
    gateway.put(message, unlimited_ms);
  }
}

}  // namespace shoal::sim::pipelines
