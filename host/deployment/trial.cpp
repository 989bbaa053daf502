#include "host/deployment/trial.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <cmath>
#include <map>

namespace shoal::deployment {

namespace {

constexpr std::uint64_t suspect_turns_min = 3;
constexpr double margin_max = 0.01;
constexpr double slowdown_max = 3;
// A canary's code and entities are rarely in the processor's caches, which alone can cost this much.
constexpr double slowdown_margin_ns = 50'000;
constexpr double added_factor_max = 2;
constexpr double added_margin_bytes = 4;           // per turn
constexpr double entity_growth_bytes_max = 4'096;  // which a short list with a bound does not reach
constexpr double written_factor_max = 3;
constexpr double written_margin_bytes = 1'024;  // per turn
constexpr std::uint32_t holding_deaths_min = 2;
constexpr std::uint32_t failing_deaths_min = 3;

// The two files serve different entities, or at different times, so their rates differ even for equal code.
// The new file may fail twice as often, as long as it succeeds at least half as often.
double tolerated_rate(FailureRate old_rate) {
  return std::min(2 * old_rate.value(), (1 + old_rate.value()) / 2);
}

// The lower limit of the score interval, at three standard deviations: E. B. Wilson, "Probable inference, the
// law of succession, and statistical inference", JASA 22 (1927).
double lower_limit(FailureRate rate) {
  constexpr double z = 3;
  const auto turns = static_cast<double>(rate.turns);
  const auto failures = static_cast<double>(rate.failures);
  const double variance = failures * std::max(1 - rate.value(), 0.0);
  return (failures + z * z / 2 - z * std::sqrt(variance + z * z / 4)) / (turns + z * z);
}

std::string rate_text(FailureRate rate) {
  return fmt::format("{} of {} turns ({:.3g} %)", rate.failures, rate.turns, 100 * rate.value());
}

// Returns an empty string unless the type stores much more under the file on trial.
std::string growth_text(const std::string& type, const base::Growths& growths) {
  const base::Growth& own = growths.own;
  if (own.turns < promotion_turns_min || growths.former.turns < promotion_turns_min) return "";
  const auto rate_of = [](const base::Growth& growth, auto bytes) {
    if (growth.turns < promotion_turns_min) return 0.0;
    return std::max(static_cast<double>(growth.*bytes) / static_cast<double>(growth.turns), 0.0);
  };
  // As for failures, a long past must not hide a change of the input that affects both files now.
  const auto rates_of = [&](auto bytes) {
    return std::pair(rate_of(own, bytes),
                     std::max(rate_of(growths.former, bytes), rate_of(growths.concurrent, bytes)));
  };
  const auto [added, old_added] = rates_of(&base::Growth::added_bytes);
  const double per_entity =
      static_cast<double>(own.added_bytes) / static_cast<double>(std::max<std::uint64_t>(own.entities, 1));
  if (added > added_factor_max * old_added + added_margin_bytes && per_entity > entity_growth_bytes_max) {
    return fmt::format(
        "adds {:.0f} bytes per turn to the states and rows of type {}, against {:.0f} of the old version, "
        "and {:.0f} bytes per entity so far",
        added, type, old_added, per_entity);
  }
  const auto [written, old_written] = rates_of(&base::Growth::written_bytes);
  if (written <= written_factor_max * old_written + written_margin_bytes) return "";
  return fmt::format(
      "writes {:.0f} bytes of events and rows per turn of type {}, against {:.0f} of the old version",
      written, type, old_written);
}

// One death may be the machine's fault, and so may one of each member.
void add_symptoms(const std::string& member, const Strain& strain, std::vector<Symptom>& symptoms) {
  using Effect = Symptom::Effect;
  if (strain.is_filling()) {
    const bool is_exhausted = strain.used_bytes >= strain.limit_bytes / 10 * 9;
    symptoms.push_back(
        {Symptom::Kind::memory, is_exhausted ? Effect::fails_trial : Effect::holds_promotion,
         fmt::format("has raised the memory of member {} from {} to {} of {} MiB", member,
                     strain.start_bytes >> 20U, strain.used_bytes >> 20U, strain.limit_bytes >> 20U)});
  }
  if (strain.deaths == 0) return;
  const Effect effect = strain.has_died_of_memory || strain.deaths >= failing_deaths_min ? Effect::fails_trial
                        : strain.deaths >= holding_deaths_min ? Effect::holds_promotion
                                                              : Effect::warns;
  symptoms.push_back({Symptom::Kind::death, effect,
                      fmt::format("was running when member {} died {} without a report{}", member,
                                  strain.deaths == 1 ? "once" : fmt::format("{} times", strain.deaths),
                                  strain.has_died_of_memory ? ", while its memory was filling up" : "")});
}

// Returns the text of the gravest symptom if it holds a promotion, or else an empty string.
std::string holding_symptom(const Deployment& current, const Answers& answers) {
  const std::vector<Symptom> symptoms = symptoms_of(current, answers);
  return symptoms.empty() || symptoms.front().effect == Symptom::Effect::warns ? "" : symptoms.front().text;
}

}  // namespace

Comparison::Finding Comparison::finding() const {
  // The old file may have been lucky, and the more so the fewer turns it has run.
  const double margin = std::min(
      margin_max, FailureRate{failing_turns_min, std::max<std::uint64_t>(old_rate.turns, 1)}.value());
  const auto exceeds = [&](std::uint64_t failures, double by) {
    return lower_limit({failures, turns}) > tolerated_rate(old_rate) + by;
  };
  // Unverified failures may be bad input, so they always get the full margin.
  const std::uint64_t failures = exceeds(regressions + unverified, margin_max) ? regressions + unverified
                                 : exceeds(regressions, margin)                ? regressions
                                                                               : 0;
  if (failures >= failing_turns_min) return Finding::failing;
  const bool is_unexplained = failures > 0 || old_rate.failures == 0;
  return is_unexplained && regressions >= suspect_turns_min ? Finding::suspect : Finding::sound;
}

std::string Comparison::text() const {
  return fmt::format("failed {}, against {} of the old version{}{}",
                     rate_text({regressions + unverified, turns}), rate_text(old_rate),
                     example.empty() ? "" : ", for example: ", example);
}

std::string Comparison::slowness() const {
  if (times.count < promotion_turns_min || old_times.count < promotion_turns_min ||
      times.mean_ns() <= slowdown_max * old_times.mean_ns() + slowdown_margin_ns)
    return "";
  return fmt::format("takes {:.3f} ms per turn, against {:.3f} ms of the old version", times.mean_ns() / 1e6,
                     old_times.mean_ns() / 1e6);
}

std::vector<Symptom> symptoms_of(const Deployment& current, const Answers& answers) {
  std::vector<Symptom> symptoms;
  std::map<std::string, base::Growths> growths;
  for (const auto& [member, report] : answers) {
    if (!report || report->number != current.number) continue;
    add_symptoms(member.name, report->strain, symptoms);
    if (report->is_loading) continue;
    for (const TypeProgress& type : report->progress.types) growths[type.name].add(type.growths);
  }
  for (const auto& [type, sum] : growths) {
    if (std::string text = growth_text(type, sum); !text.empty())
      symptoms.push_back({Symptom::Kind::growth, Symptom::Effect::holds_promotion, std::move(text)});
  }
  std::ranges::stable_sort(symptoms, std::ranges::greater(), &Symptom::effect);
  return symptoms;
}

std::string doubt_about(const Deployment& current, const Answers& answers) {
  const Comparison comparison = comparison_of(current, answers);
  return comparison.regressions > 0 ? "has " + comparison.text() : holding_symptom(current, answers);
}

bool is_judged(const Deployment& current, std::int64_t unix_ms, std::int64_t trial_ms) {
  if (current.cause == Deployment::Cause::rollback || current.failed_ms != 0 ||
      current.allowed.has(Loss::failures))
    return false;
  if (current.step == Deployment::Step::steady)
    return current.former_file && unix_ms < current.ended_ms + trial_ms;
  return current.step == Deployment::Step::switching && current.share > 0;
}

Comparison comparison_of(const Deployment& current, const Answers& answers) {
  Comparison sum{.old_rate = current.baseline};
  FailureRate concurrent;
  base::TurnTimes former_times;
  for (const auto& [member, report] : answers) {
    if (!report || report->number != current.number || report->is_loading) continue;
    const Evidence& evidence = report->progress.evidence;
    if (sum.example.empty() || evidence.regressions > 0) sum.example = evidence.example;
    sum.turns += evidence.turns;
    sum.regressions += evidence.regressions;
    sum.unverified += evidence.unverified;
    sum.times.add(evidence.times);
    sum.old_times.add(evidence.old_times);
    former_times.add(evidence.former_times);
    concurrent = {concurrent.failures + evidence.old_failures, concurrent.turns + evidence.old_turns};
  }
  // A slow turn is no regression if the other entities are as slow now, or the same ones were before.
  if (sum.old_times.count < promotion_turns_min ||
      (former_times.count >= promotion_turns_min && former_times.mean_ns() > sum.old_times.mean_ns()))
    sum.old_times = former_times;
  // During a load, the stored suspicion is still that of the running file.
  if (current.step != Deployment::Step::loading) {
    sum.regressions = std::max(sum.regressions, current.suspicion.failures);
    sum.turns = std::max(sum.turns, current.suspicion.turns);
  }
  if (current.step == Deployment::Step::steady) return sum;
  // A long and healthy past must not hide an outage that affects both files now.
  const FailureRate overall{sum.old_rate.failures + concurrent.failures,
                            sum.old_rate.turns + concurrent.turns};
  sum.old_rate = concurrent.failures > 1 && concurrent.value() > overall.value() ? concurrent : overall;
  return sum;
}

FailureRate baseline_of(const Deployment& current, const Answers& answers) {
  FailureRate sum;
  for (const auto& [member, report] : answers) {
    if (const auto* old_one = report ? report->generation_of(current.old_file) : nullptr)
      sum = {sum.failures + old_one->failed_turns, sum.turns + old_one->turns};
  }
  return sum;
}

// No later turn corrects this rate, so the few turns of a short replacement must clearly show an outage.
FailureRate final_baseline_of(const Deployment& current, const Answers& answers) {
  const FailureRate rate = comparison_of(current, answers).old_rate;
  const FailureRate past = current.baseline;
  return rate.turns < past.turns && lower_limit(rate) <= tolerated_rate(past) ? past : rate;
}

std::string promotion_obstacle(const Deployment& current, const Answers& answers) {
  std::uint64_t successes = 0;
  for (const Answer& answer : answers) {
    if (!answer.report) return fmt::format("member {} does not answer", answer.member.name);
    if (!answer.has_switched(current.number) || answer.report->progress.stuck_count > 0)
      return fmt::format("entities on member {} have not switched", answer.member.name);
    if (const auto* canary = answer.report->generation_of(current.new_file))
      successes += canary->turns - std::min(canary->failed_turns, canary->turns);
  }
  const Comparison comparison = comparison_of(current, answers);
  if (comparison.finding() != Comparison::Finding::sound && !current.allowed.has(Loss::failures))
    return "the canary fails more turns than the old version";
  if (const std::string slowness = comparison.slowness(); !slowness.empty()) return "the canary " + slowness;
  if (const std::string symptom = holding_symptom(current, answers); !symptom.empty())
    return "the canary " + symptom;
  for (const Answer& answer : answers) {
    if (answer.report && !answer.report->progress.growing_lag.empty())
      return fmt::format("the lag of {} is growing", answer.report->progress.growing_lag);
  }
  if (successes >= promotion_turns_min) return "";
  return fmt::format("the canary has too little traffic, with {} of the {} successful turns that it needs",
                     successes, promotion_turns_min);
}

}  // namespace shoal::deployment
