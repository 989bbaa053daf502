#pragma once
// Confirmations waits for the stable offsets of the output partitions to pass transactional records, which
// shows that a marker has decided their transactions. It also keeps the newest stable offsets, which are
// floors for all records that are sent later. README.md explains both. It is a part of TransactionProtocol.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/transactions/requests.hpp"

namespace shoal::transactions {

class Confirmations {
 public:
  struct Options {
    std::int64_t hang_ns = 60'000'000'000;  // a transaction that is open for so long counts as hanging
    std::string bootstrap_servers{};        // for the advice
  };
  // The records of a commit, or those that a search has found in open transactions.
  struct Wait {
    OutputOffsets last;
    SharedOffsets floors;  // the stable offsets when the wait began
    std::string producer;  // the host's at that time
    std::int64_t since_ns = 0;
    bool is_over = false;
    std::string hang{};  // after `hang_ns`, the cause and the next step
  };

  explicit Confirmations(Options options) : options_(std::move(options)) {}

  // The wait lasts while the caller keeps the result.
  std::shared_ptr<const Wait> await(OutputOffsets last, std::string producer, std::int64_t now_ns);
  // When the next request is due. Closing shards are in a hurry.
  enum class Urgency : std::uint8_t { usual, hurried };
  std::optional<std::int64_t> due_ns(Urgency urgency) const;
  ReadEnds request(std::int64_t now_ns);
  // Updates the waits. Returns false if one has ended so late that an operator may have ended it,
  // by aborting the transaction.
  bool apply(const Outcome& outcome, std::int64_t now_ns);

  const SharedOffsets& stable() const { return stable_; }
  void learn(const OutputOffsets& stable);
  // Counts how often `stable` has gained a topic.
  std::uint64_t topics_added() const { return topics_added_; }

 private:
  std::optional<std::string> obstacle_of(const Wait& wait, const Outcome& outcome) const;

  Options options_;
  std::vector<std::shared_ptr<Wait>> waits_;  // oldest first; `hang_ns` bounds them
  SharedOffsets stable_ = std::make_shared<OutputOffsets>();
  std::uint64_t topics_added_ = 0;
  std::int64_t read_ns_ = 0;      // the end of the last request
  std::int64_t all_read_ns_ = 0;  // the start of the last one for all topics
};

}  // namespace shoal::transactions
