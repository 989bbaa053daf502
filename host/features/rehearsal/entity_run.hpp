#pragma once
// EntityRun runs one sampled entity on one version of its module. It uses the lanes' own Turn, so an effect
// is checked as in a host, but the effects are then only observed. [child process]

#include <cstdint>
#include <optional>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/entities/replacement/state_transfer.hpp"
#include "host/features/rehearsal/observation.hpp"
#include "host/features/rehearsal/sample.hpp"
#include "host/modules/registry.hpp"

namespace shoal::rehearsal {

// The names of the effects that say that a turn has not succeeded.
inline constexpr const char* dead_letter_effect = "dead_letter";
inline constexpr const char* retry_effect = "retry";

// A loaded version of the module, and what its turns see of the host.
struct Version {
  // `of` must outlive this object.
  Version(const Sample& of, modules::Registry::Types loaded);
  // Returns null if the version has no such type.
  const modules::EntityType* find(const std::string& type) const;

  const Sample& sample;
  const modules::Registry::Types types;
  engine::Catalogue catalogue;
  engine::SinkNames sinks;
  engine::Replicas replicas;
};

class EntityRun {
 public:
  // The entity starts empty. Requires: the version has the entity's type; both arguments outlive this object.
  EntityRun(const Version& version, const SampledEntity& entity);
  ~EntityRun();
  EntityRun(const EntityRun&) = delete;
  EntityRun& operator=(const EntityRun&) = delete;

  // Gives the entity its sampled state and rows, and observes them. As in a replacement, `running` converts a
  // state that this version cannot read by itself.
  Result<Observation> load(const modules::EntityType& running);
  // Constructs a worker, and gives it a change message for each entity of the replicas that it reads. Returns
  // the error of the last turn that has failed, or an empty string.
  std::string start_worker();
  // The turn's clock and random numbers depend only on the sample, the entity and `index`.
  Observation receive(std::size_t index);
  bool has_alarm() const {
    return reminders_.size() > 0 && settings_.is_timed && type_.behaviour.takes_alarms();
  }
  // Fires the entity's alarm, if it has one, as turn number `index`.
  Observation fire_alarm(std::size_t index);
  // Observes the state that `running` would have after a rollback at this point.
  Result<Observation> revert(const modules::EntityType& running);

 private:
  void begin(std::size_t number, const shoal_record* record, std::int64_t alarm_ms = engine::no_event_time);
  void assign_time(shoal_record& record, const SampledRecord& sampled, Observation& seen) const;
  shoal_status activate();
  void destroy();
  std::optional<journal::ReadState> save() const;
  engine::DeadLetterReason admit(const shoal_record& record, const modules::MessageType* message);
  shoal_status run_handler(shoal_bytes body, const modules::MessageType& message);
  shoal_status save_after(shoal_status status);
  engine::DeadLetterReason settle(shoal_status status, Observation& seen);
  void end_turn(engine::DeadLetterReason reason, Observation& seen);
  void finish(Observation& seen);
  void observe_state(Observation& seen) const;
  void observe_outputs(Observation& seen);
  void observe_log(Observation& seen) const;

  const Version& version_;
  const SampledEntity& entity_;
  const modules::EntityType& type_;
  const SampledType& settings_;
  void* const slot_;
  bool is_active_ = false;
  std::optional<journal::ReadState> saved_;  // what the next activation loads
  engine::Rows rows_;
  engine::Reminders reminders_;  // only the alarm
  engine::Outputs outputs_;
  engine::DurableTurn durable_;
  std::optional<engine::Turn> turn_;
};

}  // namespace shoal::rehearsal
