#include "host/engine/entities/failures/crash_guard.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>

#include "host/api/issue_text.hpp"
#include "host/api/percent.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/turn_identity.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

std::string unpark_command(std::string_view type, std::string_view id) {
  return fmt::format("shoal entity unpark {} {}", type, management::id_word(management::percent_encode(id)));
}

std::string why_parked_by_operator(std::string_view type, std::string_view id) {
  return fmt::format("an operator has parked the entity: run `{}`", unpark_command(type, id));
}

}  // namespace

std::string why_suspended(std::string_view type) {
  return fmt::format(
      "type {0} is suspended, because it has crashed hosts {1} times within {2} minutes: load a fixed "
      "module, "
      "or run 'shoal type resume {0}'",
      type, crashes_to_suspend, crash_window_ms / 60'000);
}

void CrashGuard::follow(const CrashList& crashes, std::string_view member, const Generations& generations,
                        Progress progress) {
  is_held_ = is_suspended_ = halts_rollout_ = false;
  splits_batches_until_ms_ = 0;
  refused_.clear();
  fallback_crashes_.clear();
  for (const Crash& crash : crashes.all()) {
    if (generations.has_fallback() && crash.type == type_ &&
        crash.file == module_file_of(generations.fallback()))
      fallback_crashes_.insert(crash.entity);
  }
  std::erase_if(parked_, [](const auto& parked) { return parked.second.crashes > 0; });
  const std::size_t barred_before = std::exchange(barred_, {}).size();
  for (const Side side : {generations.old_side(), generations.new_side()}) {
    if (generations.shared(side) == nullptr) continue;
    if (generations.is_standby() && !generations.is_on_trial(side)) continue;
    const std::string_view file = module_file_of(generations[side]);
    const bool is_ending = generations.is_final() && side != generations.side_of(0);
    const bool may_hold = !is_ending || progress == Progress::switching;
    if (may_hold && crashes.suspends(type_, file, member)) is_held_ = is_suspended_ = true;
    for (const Crash& crash : crashes.all()) {
      // A crash outside of any entity holds all types of its generation, and may know only the file's hash.
      if (crash.type == TypeNumber{} && crash.verdict == CrashVerdict::pending &&
          file.starts_with(crash.file))
        is_held_ = is_held_ || may_hold;
      if (crash.type != type_ || crash.file != file || crash.verdict == CrashVerdict::rolled_back) continue;
      if (crash.verdict == CrashVerdict::pending && !crash.is_resumed) {
        is_held_ = is_held_ || may_hold;
        halts_rollout_ = halts_rollout_ || !is_ending;
      }
      if (crash.turn == whole_batch)
        splits_batches_until_ms_ = std::max(splits_batches_until_ms_, crash.unix_ms + crash_window_ms);
      if (crash.shard != shard_) continue;
      if (crash.turn.cause == CrashCause::state && !crash.is_unparked) barred_.push_back(crash);
      if (!is_ending || progress != Progress::finished) add_effects(crash, crashes);
    }
  }
  std::erase_if(matched_, [&crashes](std::uint64_t process) { return !crashes.has(process); });
  has_lifted_ = has_lifted_ || barred_.size() < barred_before;
  update_screens();
}

void CrashGuard::update_screens() {
  screens_ = configured_ != nullptr || !refused_.empty() || !parked_.empty() || !barred_.empty();
}

Result<void> CrashGuard::park(std::string_view id, std::int64_t unix_ms) {
  constexpr std::size_t parked_max = 10'000;
  if (parked_.size() >= parked_max && !parked_.contains(id)) {
    return error(ErrorCode::refused,
                 "the entity's shard already has {} parked entities: unpark or erase some", parked_max);
  }
  parked_.try_emplace(std::string(id), Parked{unix_ms, 0, why_parked_by_operator(type_name_, id)});
  update_screens();
  return success();
}

void CrashGuard::unpark(std::string_view id) {
  const auto found = parked_.find(id);
  if (found != parked_.end() && found->second.crashes == 0) parked_.erase(found);
  update_screens();
}

void CrashGuard::restore_parked(const Annotations::Values& logged) {
  std::erase_if(parked_, [](const auto& parked) { return parked.second.crashes == 0; });
  for (const auto& [id, unix_ms] : logged)
    parked_.try_emplace(
        id, Parked{static_cast<std::int64_t>(unix_ms), 0, why_parked_by_operator(type_name_, id)});
  update_screens();
}

void CrashGuard::add_effects(const Crash& crash, const CrashList& crashes) {
  if (crash.turn.has_message() && crash.turn.cause != CrashCause::unrepeated) refused_.push_back(crash);
  if (!crashes.parks_entity(crash)) return;
  const std::uint32_t times = crashes.count_of_entity(crash);
  const std::string how = crash.turn.has_message()                ? fmt::format("{} times", times)
                          : crash.turn.cause == CrashCause::state ? "while its state was read or written"
                                                                  : "in a turn without a message";
  parked_[crash.entity] = {
      crash.unix_ms, times,
      fmt::format("the entity is parked, because it has crashed a host {}: load a fixed module, or run `{}`",
                  how, unpark_command(type_name_, crash.entity))};
}

DeadLetterReason CrashGuard::screen(Turn& turn) {
  const std::string_view id = to_view(turn.abi()->entity_id);
  for (const Crash& crash : refused_) {
    if (crash.entity != id || crash.turn.cause == CrashCause::record || crash.turn != identify(turn))
      continue;
    // Later messages may have the same content, so only the first match is taken for the crashed one.
    if (crash.turn.cause == CrashCause::unnumbered &&
        (turn.abi()->now_ns / ns_per_ms > crash.unix_ms + crash_window_ms ||
         !matched_.insert(crash.process).second))
      continue;
    turn.set_error(why_crashed);
    return DeadLetterReason::crashed;
  }
  if (!is_parked(id)) return DeadLetterReason::none;
  turn.set_error(why_parked(id));
  return DeadLetterReason::parked;
}

bool CrashGuard::has_crashed(std::string_view entity_id, const shoal_record& record) const {
  const std::string_view id = entity_id.substr(0, crash_entity_bytes_max);
  return std::ranges::any_of(
      refused_, [&](const Crash& crash) { return crash.entity == id && crash.turn == identify(record); });
}

std::string_view CrashGuard::why_parked(std::string_view id) const {
  if (is_configured(id)) return why_parked_by_configuration;
  const auto found = parked_.find(id);
  return found == parked_.end() ? std::string_view() : found->second.reason;
}

bool CrashGuard::bars(std::string_view id, const modules::EntityType& type) const {
  if (is_configured(id)) return true;
  return std::ranges::any_of(
      barred_, [&](const Crash& crash) { return crash.entity == id && crash.file == module_file_of(type); });
}

}  // namespace shoal::engine
