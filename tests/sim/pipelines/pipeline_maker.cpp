#include "tests/sim/pipelines/pipeline_maker.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "host/engine/shard_tables/tell_windows.hpp"

namespace shoal::sim::pipelines {

namespace {

using Cause = Step::Cause;
using Ending = Step::Ending;

constexpr std::uint32_t flood_tell_kib = 200;
constexpr std::size_t flood_tell_count = engine::tell_bytes_max / 1024 / flood_tell_kib + 6;

}  // namespace

std::string PipelineMaker::draw_durable_entity() {
  const std::vector<std::string> all = durable_entities();
  return all[chance_.below(all.size())];
}

std::string PipelineMaker::draw_entity() {
  return chance_.once_in(3) ? "script/a" + std::to_string(chance_.below(shard_count_))
                            : draw_durable_entity();
}

std::vector<std::string> PipelineMaker::durable_entities() const {
  std::vector<std::string> all;
  for (const char* type : {"diary/a", "board/a"}) {
    for (std::uint32_t shard = 0; shard < shard_count_; ++shard) all.push_back(type + std::to_string(shard));
  }
  return all;
}

StepNumber PipelineMaker::begin(Step step) {
  const StepNumber number = oracle_.add(std::move(step));
  oracle_.step(number).body = std::to_string(number);
  return number;
}

Ending PipelineMaker::draw_ending(const Step& step, int stages_left) {
  if (step.cause == Cause::record) return Ending::reply;
  const bool has_asker = step.cause != Cause::tell && step.cause != Cause::reply && !step.wants_receipt;
  const std::uint64_t drawn = chance_.below(16);
  if (drawn == 0) return has_failures_ ? Ending::fail : Ending::reply;
  if (drawn == 1 && step.cause != Cause::reply) return Ending::refuse;
  if (!has_asker || drawn > 8) return Ending::reply;
  if (drawn > 5) return stages_left > 0 ? Ending::forward : Ending::reply;
  return drawn > 3 ? Ending::defer : drawn == 3 ? Ending::read : Ending::mute;
}

// Entities are few, so many pipelines come back to one of their earlier stages.
StepNumber PipelineMaker::draw(Step drawn, int stages_left) {
  const StepNumber number = begin(std::move(drawn));
  Step& step = oracle_.step(number);
  step.ending = draw_ending(step, stages_left);
  // The stash of an entity is too small for a flood.
  step.stashes = step.cause != Cause::reply && step.ending != Ending::read && step.padding_kib == 0 &&
                 chance_.once_in(12);
  if (step.stashes) step.body += " stash";
  const std::uint64_t sends = stages_left == 0 || step.ending == Ending::read ? 0 : chance_.below(3);
  for (std::uint64_t left = step.cause == Cause::record ? sends + 1 : sends; left > 0; --left) {
    if (chance_.once_in(3)) {
      add_ask(number, stages_left - 1);
    } else {
      add_tell(number, draw({draw_entity(), Cause::tell, number}, stages_left - 1));
    }
  }
  if (chance_.once_in(16) && step.ending != Ending::read) step.body += " stop";
  constexpr std::array endings = {"", " defer", " forward ", " mute", " look", " fail", " refuse"};
  step.body += endings[static_cast<std::size_t>(step.ending)];
  if (step.ending == Ending::forward) {
    const Step& next = oracle_.step(draw({draw_entity(), Cause::forward, number}, stages_left - 1));
    step.body += next.entity + " (" + next.body + ")";
  }
  return number;
}

void PipelineMaker::add_tell(StepNumber sender, StepNumber tell) {
  const Step& told = oracle_.step(tell);
  oracle_.step(sender).body +=
      " tell " + told.entity + " " + std::to_string(told.padding_kib) + " (" + told.body + ")";
}

void PipelineMaker::add_ask(StepNumber asker, int stages_left) {
  Step& step = oracle_.step(asker);
  const StepNumber ask = draw({draw_entity(), Cause::ask, asker}, stages_left);
  draw_timeout(ask);
  const bool retries = has_retrying_asks_ && step.is_durable() && !chance_.once_in(4);
  if (retries) make_retrying(oracle_.step(ask));
  const auto parallelism = static_cast<std::uint32_t>(ask % 5 < 3 ? 1 + ask % 5 : 0);
  const StepNumber reply = draw(
      {.entity = step.entity, .cause = Cause::reply, .parent = asker, .ask = ask, .parallelism = parallelism},
      stages_left);
  const Step& asked = oracle_.step(ask);
  step.body += (retries ? " retry " : " ask ") + asked.entity + " " + std::to_string(asked.timeout_ms) +
               " (" + asked.body + ") (" + oracle_.step(reply).body + ") " + std::to_string(parallelism);
  if (retries) step.body += " " + std::to_string(asked.retry_for_ms);
}

// Attempts are short enough to time out during a failover.
void PipelineMaker::make_retrying(Step& ask) {
  ask.timeout_ms = 200 + static_cast<std::int64_t>(chance_.below(800));
  ask.is_down = chance_.once_in(8);
  ask.retry_for_ms = ask.is_down ? 1 + static_cast<std::int64_t>(chance_.below(2'000)) : unlimited_ms;
  if (ask.is_down || chance_.once_in(2))
    ask.body.insert(std::min(ask.body.find(' '), ask.body.size()), ask.is_down ? " down" : " busy");
}

// A reply by a token can be lost without notice, unless the ask is retried.
void PipelineMaker::draw_timeout(StepNumber ask) {
  const bool may_be_lost =
      oracle_.step(oracle_.answerer_of(ask)).ending == Ending::defer && !oracle_.is_retried(ask);
  if (may_be_lost || chance_.once_in(6))
    oracle_.step(ask).timeout_ms =
        1 + static_cast<std::int64_t>(chance_.below(chance_.once_in(3) ? 30 : 2'000));
}

StepNumber PipelineMaker::record() {
  const bool is_short = chance_.once_in(2);
  return draw({draw_entity()}, is_short ? 1 : 2);
}

StepNumber PipelineMaker::request() {
  const bool is_short = chance_.once_in(2);
  const StepNumber number = draw({.entity = draw_entity(),
                                  .cause = Cause::request,
                                  .has_key = chance_.once_in(2),
                                  .wants_receipt = chance_.once_in(5)},
                                 is_short ? 1 : 2);
  draw_timeout(number);
  return number;
}

StepNumber PipelineMaker::rival_of(StepNumber request) {
  return begin(
      {.entity = oracle_.step(request).entity, .cause = Cause::request, .has_key = true, .rival = request});
}

StepNumber PipelineMaker::flood(const Flood& flood) {
  const StepNumber record = begin({flood.source});
  for (std::size_t left = flood_tell_count; left > 0; --left) {
    const StepNumber small = begin({flood.sender, Cause::tell, record});
    const Step large{
        .entity = flood.receiver, .cause = Cause::tell, .parent = small, .padding_kib = flood_tell_kib};
    add_tell(small, draw(large, chance_.once_in(4) ? 1 : 0));
    add_tell(record, small);
  }
  return record;
}

}  // namespace shoal::sim::pipelines
