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

#include "host/features/dead_letters/lane/letter_delivery.hpp"
#include "tests/sim/lanes/host_succession.hpp"

namespace shoal::sim::letters {

enum class LetterBug : std::uint8_t {
  none,
  turns_omit_settlements,
  checkpoints_omit_settlements,
};

class LetterWorld final : public HostSuccession {
 public:
  struct Options {
    std::uint64_t seed = 1;  // "book" is event-sourced if it is odd
    LetterBug bug = LetterBug::none;
    bool retains_letters = false;  // tells and replies have no dead-letter topic
  };
  using Outcomes = std::vector<engine::LetterOutcome>;

  explicit LetterWorld(const Options& options);
  ~LetterWorld() override;

  // Adds a Kafka record. Its body is a note, "tell NOTE" to tell the note to the entity "told1", or "ask
  // NOTE" to get it back as a reply. An entity stores a note as "NOTE@EVENT_TIME ".
  void produce(const std::string& topic, std::int32_t partition, const SourceRecord& record);
  std::string notes_of(const std::string& id);
  // All copies in the dead-letter topic, and the letters that the logs retain, in replay order.
  std::vector<engine::Letter> letters() const;
  // `outcomes` is set when the call has ended, and must live until then.
  void submit(engine::LetterAction action, std::vector<engine::Letter> letters,
              std::optional<Outcomes>& outcomes);
  // Submits the letters once, and waits for their outcomes.
  Outcomes apply(engine::LetterAction action, std::vector<engine::Letter> letters);

  void run_rounds(std::uint64_t rounds) override;
  // Runs until no turn has run for a while.
  void settle();
  // Kills or restarts the host, or fails its next commit.
  void inject_fault();

  std::vector<kafka::RecordCopy> emitted;  // what has reached the sink "out"
  bool is_broken = true;                   // each note fails or is refused
  bool is_flaky = false;                   // some turns ask for a retry

 private:
  static shoal_entity_type make_table(const char* name);
  shoal_status receive(std::string& notes, const shoal_turn* turn, std::string_view body);
  shoal_status take_note(std::string& notes, const shoal_turn* turn, std::string_view note);
  void open(const shoal_entity_type& table, engine::Durability durability);
  void start_host() override;
  void plant_bug(std::string& record) const;

  const Options options_;
  const shoal_entity_type book_ = make_table("book");
  const shoal_entity_type relay_ = make_table("relay");
  std::vector<engine::Letter> topic_;
  std::map<std::string, engine::Catalogue::Entry> types_;
};

}  // namespace shoal::sim::letters
