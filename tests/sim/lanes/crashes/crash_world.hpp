#pragma once
// CrashWorld runs a succession of hosts on one journal, in virtual time. Each host is a production lane that
// starts without a data directory. Some turns kill their host, and the next host then takes over.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "host/engine/lane.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

namespace shoal::sim::crashes {

class CrashWorld {
 public:
  struct Options {
    std::uint64_t seed = 1;
    bool sends_notices = true;  // to the next host only
    bool loses_counts = false;  // the planted bug: a move drops the crashes from the log
  };

  explicit CrashWorld(const Options& options);
  ~CrashWorld();

  // Adds a Kafka record. The last digit of `id` selects one of two shards. The bodies are:
  //   add            counts in the entity's state
  //   crash          kills the host
  //   tell, ask      sends "crash" to the entity "victim1"
  //   reply, remind  kills the host in `on_reply` or `on_reminder`
  //   timer          sets a timer that counts like `add`
  void produce(const std::string& id, const std::string& body);
  // Returns the reply, which is the entity's count, or the error. Returns an empty text if the host has died.
  std::string ask(const std::string& id, const std::string& body, const std::string& key = "");
  void run_rounds(std::uint64_t rounds);
  // Runs until nothing has happened for a while.
  void settle();
  // Replaces the host after a SIGKILL, or after a graceful shutdown.
  void kill();
  void move();

  Chance& chance() { return chance_; }
  engine::CrashBoard& board() { return *board_; }
  // The hosts that turns have killed.
  std::uint64_t deaths() const { return deaths_; }
  // The distinct records in the dead-letter topic.
  std::size_t dead_letters() const { return letters_.size(); }
  bool is_tracing() const;

 private:
  static shoal_entity_type make_table();
  shoal_status receive(std::uint64_t& count, const shoal_turn* turn, std::string_view body);
  shoal_status crash();
  void freeze();
  void start_host();
  void end_host();

  const Options options_;
  SeededChance chance_{options_.seed};
  const shoal_entity_type table_ = make_table();
  std::int64_t now_ns_ = 3'600'000'000'000;
  std::int64_t active_ns_ = 0;   // the time of the last turn or start
  std::uint64_t process_ = 100;  // MemoryLog numbers its owners from 101
  std::uint64_t deaths_ = 0;
  std::set<std::string> letters_;
  MemoryTopics topics_;
  engine::MemoryJournal journal_;
  // The logs at the moment of the host's death. What the host does afterwards is discarded.
  std::optional<std::map<journal::LogShard, engine::MemoryJournal::Log>> frozen_;
  std::string notice_;
  std::optional<engine::CrashBoard> board_;
  std::optional<MemorySender> sender_;
  std::unique_ptr<engine::Lane> lane_;
};

}  // namespace shoal::sim::crashes
