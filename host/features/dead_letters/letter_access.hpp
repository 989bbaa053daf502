#pragma once
// LetterAccess reads dead letters from topics and logs alike, and takes them to their receivers. It serves
// one request, on that request's thread, and its functions block.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/application/stored_history.hpp"
#include "host/features/dead_letters/lane/letter_delivery.hpp"
#include "host/features/dead_letters/letter_parts.hpp"
#include "host/features/dead_letters/letter_topics.hpp"

namespace shoal::control {

// A request takes no further letter once it holds this many bytes of records.
inline constexpr std::size_t letter_request_bytes = 16 * 1024 * 1024;

// A copy of a letter that its receiver has settled, but may forget.
struct SettledLetter {
  LetterPlace place;
  engine::LetterId id;
};

class LetterAccess {
 public:
  explicit LetterAccess(const LetterParts& parts) : parts_(parts) {}

  // Returns everything that may hold letters for `type`, or for any type if that is empty.
  Result<std::vector<LetterRanges>> extents(const std::string& type);
  // Advances each range past what was read. Fails with `invalid_argument` for a topic that is not one of this
  // host's dead-letter topics.
  Result<void> read(LetterRanges& ranges, const LetterVisitor& visit);
  // Whether the application currently makes the type's shards retain any letters.
  bool retains(const std::string& type) const;

  // A record that is not one of Shoal's dead letters yields a letter without a type. A renamed type gets its
  // current name.
  engine::Letter parse(kafka::RecordCopy record, const LetterPlace& place) const;
  // Whether the letter is unsigned, and would do more than a producer to its source's topic can.
  bool needs_consent(const engine::Letter& letter, const LetterPlace& place) const;
  Result<std::vector<engine::LetterResult>> deliver(
      engine::LetterAction action, const std::shared_ptr<const std::vector<engine::Letter>>& letters) const;
  // Lists the letters of topics in the settled topic (see LetterTopics::mark_settled), and removes the others
  // from their senders' logs.
  Result<void> mark_settled(const std::vector<SettledLetter>& letters, std::int64_t newest_ms);
  // The error for a letter whose outcome is `retry`.
  Error unanswered(const engine::Letter& letter) const;

  const config::Config& config() const { return *config_; }
  LetterTopics& topics() { return topics_; }

 private:
  const LetterParts& parts_;
  const std::shared_ptr<const config::Config> config_ = parts_.config->get();
  const std::shared_ptr<const sources::OutputTopics> outputs_ = parts_.outputs->get();
  LetterTopics topics_{*config_};
  application::SigningKeys secrets_;  // read with each topic
};

// Returns null if the letter has no Kafka record, or if no source reads that record's topic any longer.
const config::Source* source_of_letter(const config::Config& config, const engine::Letter& letter);

// The size of a record's key, value and headers, including the headers' overhead in memory.
std::size_t letter_bytes(const kafka::RecordCopy& record);

}  // namespace shoal::control
