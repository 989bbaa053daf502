#pragma once
// LetterWorld runs a succession of hosts on one journal, in virtual time, while operators replay dead
// letters. Each host is a production lane with the durable type "book", whose entities list the notes that
// they get, and the non-durable type "relay", which tells its notes to "book". Each type has a topic of its
// name.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/lanes/group/letter_delivery.hpp"
#include "host/lanes/lane.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/unit/host/lanes/memory_log.hpp"

namespace shoal::sim::letters {

enum class LetterBug : std::uint8_t {
  none,
  turns_omit_settlements,
  checkpoints_omit_settlements,
};

class LetterWorld {
 public:
  struct Options {
    std::uint64_t seed = 1;  // "book" is event-sourced if it is odd
    LetterBug bug = LetterBug::none;
    bool retains_letters = false;  // tells and replies have no dead-letter topic
  };
  using Outcomes = std::vector<lanes::LetterOutcome>;
  using Logs = std::map<journal::LogShard, lanes::MemoryJournal::Log>;

  explicit LetterWorld(const Options& options);
  ~LetterWorld();

  // Adds a Kafka record. Its body is a note, "tell NOTE" to tell the note to the entity "told1", or "ask
  // NOTE" to get it back as a reply. An entity stores a note as "NOTE@EVENT_TIME ".
  void produce(const std::string& topic, std::int32_t partition, const SourceRecord& record);
  std::string notes_of(const std::string& id);
  // All copies in the dead-letter topic, and the letters that the logs retain, in replay order.
  std::vector<lanes::Letter> letters() const;
  // `outcomes` is set when the call has ended, and must live until then.
  void submit(lanes::LetterAction action, std::vector<lanes::Letter> letters,
              std::optional<Outcomes>& outcomes);
  // Submits the letters once, and waits for their outcomes.
  Outcomes apply(lanes::LetterAction action, std::vector<lanes::Letter> letters);

  void run_rounds(std::uint64_t rounds);
  // Runs until no turn has run for a while.
  void settle();
  // Kills or moves the host, or fails its next commit.
  void inject_fault();
  // Replaces the host after a graceful shutdown. If there is a backup, the next host starts from it.
  void move(std::optional<Logs> backup = {});

  const Logs& logs() const { return journal_.logs; }
  lanes::Lane& lane() { return *lane_; }
  Chance& chance() { return chance_; }

  std::vector<kafka::RecordCopy> emitted;  // what has reached the sink "out"
  bool is_broken = true;                   // each note fails or is refused
  bool is_flaky = false;                   // some turns ask for a retry

 private:
  static shoal_entity_type make_table(const char* name);
  shoal_status receive(std::string& notes, const shoal_turn* turn, std::string_view body);
  shoal_status take_note(std::string& notes, const shoal_turn* turn, std::string_view note);
  bool put(lanes::Message& message);
  lanes::Clock::time_point deadline() const;
  void open(const shoal_entity_type& table, lanes::Durability durability);
  void start_host();
  void end_host();
  void kill();
  void plant_bug(std::string& record) const;

  const Options options_;
  SeededChance chance_{options_.seed};
  const shoal_entity_type book_ = make_table("book");
  const shoal_entity_type relay_ = make_table("relay");
  std::int64_t now_ns_ = 3'600'000'000'000;
  std::int64_t active_ns_ = 0;  // the time of the last turn, start or dead letter
  std::uint64_t process_ = 100;
  bool is_dead_ = false;  // nothing that the host does is visible
  std::vector<lanes::Letter> topic_;
  std::map<std::string, lanes::Catalogue::Entry> types_;
  MemoryTopics topics_;
  lanes::MemoryJournal journal_;
  std::optional<MemorySender> sender_;
  std::unique_ptr<lanes::Lane> lane_;
};

}  // namespace shoal::sim::letters
