#pragma once
// HostSuccession is the base of the worlds that run one host after another on one journal, in virtual time.
// Each host is a production lane. A derived class calls `start_host` in its constructor, and `end_host` in
// its destructor.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "host/engine/lane.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

namespace shoal::sim {

// The table of a type whose state is a string of notes, to which each event is appended. It lacks `receive`.
shoal_entity_type notes_table(const char* name, const shoal_message_type& message);
inline std::string& notes_at(void* slot) { return *static_cast<std::string*>(slot); }

class HostSuccession {
 public:
  using Logs = std::map<journal::LogShard, engine::MemoryJournal::Log>;

  virtual ~HostSuccession() = default;

  virtual void run_rounds(std::uint64_t rounds) = 0;
  // Replaces the host. Each log keeps a random prefix of its uncommitted records.
  void kill();
  // Replaces the host after a graceful shutdown. If there is a backup, the next host starts from it.
  void restart(std::optional<Logs> backup = {});

  const Logs& logs() const { return journal_.logs; }
  engine::Lane& lane() { return *lane_; }
  Chance& chance() { return chance_; }

 protected:
  explicit HostSuccession(std::uint64_t seed);

  virtual void start_host() = 0;
  // Adds the clock, Kafka and the log to the options.
  void make_lane(engine::Lane::Options options);
  void run_round();
  void end_host();
  bool put(engine::Message& message);
  // Runs until the reply arrives, and returns its body or its error.
  std::string ask(engine::Message message);
  engine::Clock::time_point deadline() const;

  SeededChance chance_;
  std::int64_t now_ns_ = 3'600'000'000'000;
  std::int64_t active_ns_ = 0;  // the time of the last turn, start or output
  std::uint64_t process_ = 100;
  bool is_dead_ = false;  // the host was killed, and runs only so that it can be destroyed
  MemoryTopics topics_;
  engine::MemoryJournal journal_;
  std::optional<MemorySender> sender_;
  std::unique_ptr<engine::Lane> lane_;
};

}  // namespace shoal::sim
