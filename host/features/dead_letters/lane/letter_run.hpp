#pragma once
// LetterRun checks, replays and discards dead letters at the shards of one lane.
// host/engine/shard_log/letters.md describes the protocol.
//
// Only that lane, which owns the object, uses it. It refuses requests while it holds 16 MiB of them.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/inputs/message_run.hpp"
#include "host/engine/turns/replayed_letter.hpp"
#include "host/features/dead_letters/lane/letter_wire.hpp"

namespace shoal::engine {

class LetterRun : public LanePart {
 public:
  LetterRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, MessageRun& messages)
      : ctx_(ctx), outflow_(outflow), sources_(sources) {
    messages.serve(letters_message, std::bind_front(&LetterRun::add, this));
  }

  // Works on the requests for one time slice. Returns false if none of them could advance.
  bool run(LaneLoad) override { return !jobs_.empty() && run_jobs(); }
  void tick() override;

 private:
  struct Job {
    ShardKey shard;
    std::uint64_t ownership = 0;  // of the shard's log
    ReplyAddress asker;
    std::size_t bytes = 0;
    std::int64_t until_ns = 0;
    std::int64_t advanced_ns = 0;
    LetterRequest request;
    std::vector<LetterOutcome> outcomes{};  // `retry` until another one is known
    std::vector<std::size_t> unstarted{};
    std::size_t running = 0;
  };
  // A letter that has been handed to its entity. `letter` expires if the shard drops it.
  struct Flight {
    std::weak_ptr<const ReplayedLetter> letter;
    std::weak_ptr<Job> job;
    std::size_t index = 0;
  };
  enum class Step : std::uint8_t { taken, in_flight, receiver_busy };

  void add(const Shard& shard, const Envelope& ask);
  bool run_jobs();
  Shard* shard_of(const Job& job) const;
  bool has_capacity(const Shard& shard, LetterAction action);
  bool advance(const std::shared_ptr<Job>& job, Shard& shard);
  Step take(const std::shared_ptr<Job>& job, std::size_t index, Shard& shard);
  Step replay(const std::shared_ptr<Job>& job, std::size_t index, Shard& shard);
  ReplayedLetter::Target address(Letter& letter, const Shard& shard) const;
  // Returns nullopt if the outcome depends on Kafka's acknowledgement.
  std::optional<LetterOutcome> emit_again(const std::shared_ptr<Job>& job, std::size_t index, Shard& shard);
  void settle(const ReplayedLetter& letter, const TurnResult& result);
  void settle_without_log(Shard& shard, const std::shared_ptr<const ReplayedLetter>& letter,
                          const TurnResult& result);
  void land(const ReplayedLetter& letter, LetterOutcome outcome);
  void answer(const Job& job, const Shard* shard);

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  std::deque<std::shared_ptr<Job>> jobs_;
  std::size_t bytes_ = 0;
  std::map<LetterId, Flight> flights_;
  std::set<LetterId> late_failures_;  // letters that have failed again after their request was answered
};

}  // namespace shoal::engine
