#pragma once
// Comparison runs the entities of a sample on both versions, and reports where they disagree.
// [child process]

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "host/api/rehearsal.hpp"
#include "host/features/rehearsal/entity_run.hpp"

namespace shoal::rehearsal {

// Says which code is about to run, so that a crash can be attributed.
struct Step {
  static constexpr std::size_t no_record = SIZE_MAX;

  std::size_t entity = 0;  // indexes into the sample
  std::size_t record = no_record;
  bool is_from_empty = false;
  bool is_new_version = false;
};

// Returns a finding whose example is the step. Requires: the sample has the step's entity.
management::RehearsalFinding finding_at(const Sample& sample, const Step& step);

class Comparison {
 public:
  // Both versions must outlive this object.
  Comparison(const Version& old_one, const Version& new_one, std::function<void(const Step&)> on_step)
      : old_(old_one), new_(new_one), on_step_(std::move(on_step)) {}

  // Reports the types and messages that only one version has.
  management::Rehearsal compare_types();
  management::Rehearsal compare_entity(std::size_t index);

 private:
  using Kind = management::RehearsalFinding::Kind;
  // The running version, the new one, and the running one again, which exposes nondeterministic fields.
  template <class T>
  using Triple = std::array<T, 3>;
  using Runs = Triple<std::optional<EntityRun>>;
  using Outcomes = Triple<Result<Observation>>;

  template <class Call>
  Outcomes on_each(Runs& runs, const Call& call);
  void run_pass(Runs& runs, management::RehearsedType& counts);
  bool have_succeeded(const Outcomes& outcomes, Kind failure);
  bool compare_turns(Outcomes& turns);
  void compare(const Outcomes& outcomes);
  void add(Kind kind, const FieldDifference& difference, const std::string& message = {});
  bool is_ignored(const std::string& field) const;

  const Version& old_;
  const Version& new_;
  const std::function<void(const Step&)> on_step_;
  std::map<std::string, FieldComparer> comparers_;  // by type
  Step step_;
  management::Rehearsal report_;  // of the current entity
};

}  // namespace shoal::rehearsal
