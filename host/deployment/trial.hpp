#pragma once
// A module's new file is on trial while it replaces the old file, and for some time afterwards. These
// functions compare the failed turns, the speed and the stored bytes of the two files, and judge how the
// members have fared. README.md explains the rules. They do no I/O.

#include <cstdint>
#include <string>
#include <vector>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

// A canary with fewer successful turns is not promoted.
inline constexpr std::uint64_t promotion_turns_min = 20;
// A file with fewer failed turns is at most suspect.
inline constexpr std::uint64_t failing_turns_min = 10;

// The members' evidence, summed.
struct Comparison {
  enum class Finding : std::uint8_t {
    sound,
    suspect,  // the new file fails more turns, but they are too few to be sure
    failing
  };

  Finding finding() const;
  // Returns both rates and the example, as a predicate: "failed 10 of 80 turns (12.5 %), against ...".
  std::string text() const;
  // Returns "takes 40 ms per turn, against ...", or an empty string unless the new file is much slower.
  std::string slowness() const;

  std::uint64_t turns = 0;  // this and the next two are as in Evidence
  std::uint64_t regressions = 0;
  std::uint64_t unverified = 0;
  FailureRate old_rate{};
  std::string example{};
  base::TurnTimes times{};
  base::TurnTimes old_times{};
};

// A sign against the file on trial, other than failed turns and speed.
struct Symptom {
  enum class Kind : std::uint8_t { growth, memory, death };
  // Each effect includes the earlier ones.
  enum class Effect : std::uint8_t { warns, holds_promotion, fails_trial };

  Kind kind = Kind::growth;
  Effect effect = Effect::warns;
  std::string text;  // a predicate, such as "has filled the memory of member a ..."
};
// Returns the symptoms of `current.destination()`, the gravest first.
std::vector<Symptom> symptoms_of(const Deployment& current, const Answers& answers);
// Returns, as a predicate, why the file on trial still needs its trial. The result is empty if there is no
// evidence against the file.
std::string doubt_about(const Deployment& current, const Answers& answers);

// Whether the deployment has a file on trial whose failures count against it. `trial_ms` is the duration of
// the trial after a completed replacement.
bool is_judged(const Deployment& current, std::int64_t unix_ms, std::int64_t trial_ms);
// Compares `current.destination()` with the file that it replaces, or has replaced.
Comparison comparison_of(const Deployment& current, const Answers& answers);
// Returns how `current.old_file` has done since the members loaded it.
FailureRate baseline_of(const Deployment& current, const Answers& answers);
// Returns the old file's rate for the trial after the replacement, which is about to complete.
FailureRate final_baseline_of(const Deployment& current, const Answers& answers);
// Says what keeps a canary from its next step, other than the hold time. Returns an empty string if nothing
// does.
std::string promotion_obstacle(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
