#pragma once
// KafkaFollower implements LogFollower for KafkaLog, which owns and drives it. A message that KafkaChain
// finds valid is final, so following a log is an ordinary read that never ends. It is preceded by a scan to
// the end of the partition, which finds the epochs and the last checkpoint. Both may start at a bookmark.
// [lane]
//
// Followers have their own fetches, half as many as the log's owners, so they delay neither claims nor
// commits. If there are too few, the partitions take turns. An idle partition is not fetched at all, as long
// as the end offsets that the host polls show that nothing is new.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "journal/kafka/kafka_shard.hpp"
#include "journal/log_follower.hpp"

namespace shoal::journal {

class KafkaFollower final : public LogFollower {
 public:
  explicit KafkaFollower(KafkaShared& shared) : shared_(shared) {}
  ~KafkaFollower();
  KafkaFollower(const KafkaFollower&) = delete;
  KafkaFollower& operator=(const KafkaFollower&) = delete;

  void follow(const std::string& type, ShardId shard, ReadFrom from) override;
  void unfollow(LogShard shard) override;
  void hand_over(LogShard shard) override;
  void refresh(std::int64_t now_ns) override;
  std::optional<Followed> take() override;

  // Returns the chain as of the last record that was taken before `hand_over`, and forgets it.
  std::optional<KafkaChain> take_handed_over(LogShard shard);
  void set_ends(std::shared_ptr<const KafkaEnds> ends) { ends_ = std::move(ends); }
  // Gives the free fetches to the partitions that wait for one.
  void start_fetches();

  // These functions ignore a partition that is not followed.
  void fetched(KafkaPlace place, Offset offset, std::string_view bytes);
  void fetched_all(KafkaPlace place);
  void fetch_failed(KafkaPlace place, const std::string& message);

 private:
  // A refresh that has not been answered yet. Without an end offset, only the end of a fetch answers it.
  struct Probe {
    std::int64_t at_ns = 0;
    std::optional<Offset> end;
  };
  struct Log {
    std::string type;
    LogShard shard;
    ReadFrom from;  // earlier records are skipped
    KafkaPlace place{};
    JournalId journal{};
    KafkaWatch watch{};
    std::optional<KafkaChain> chain{};    // absent until the topic is ready
    std::optional<KafkaChain> taken{};    // as of the last result that was taken
    std::optional<KafkaChain> resumed{};  // as of the bookmark, until the scan ends
    bool is_scanned = false;
    Offset next{};  // of the scan, and then of the read
    Offset end{};   // the highest end offset that has been seen
    std::optional<Probe> probe{};
    std::uint64_t message_bytes = 0;  // a moving average
    std::uint64_t unread_bytes = 0;   // what the scan has found, and the read has not reached yet
    bool is_fetching = false;
    bool is_queued = false;  // for a fetch
    bool is_held = false;
    bool is_at_end = false;       // the fetch has found nothing after the last message
    std::uint32_t refreshes = 0;  // since the fetch started, or since it reached the end

    bool awaits_anchor() const { return resumed && !chain->next_offset(); }
  };
  struct Queued {
    Followed followed;
    std::optional<KafkaChain> chain{};  // as of its last record
  };

  bool is_full() const;
  Log* log_at(KafkaPlace place);
  void refresh(Log& log, std::int64_t now_ns, std::optional<Offset> end);
  Result<void> take_message(Log& log, Offset offset, std::string_view bytes);
  void add_records(Log& log, std::string_view records, std::string bookmark);
  void scan_without_bookmark(Log& log);
  void reach_end(Log& log);
  void end_scan(Log& log);
  Followed& add_result(const Log& log);
  void want_fetch(Log& log);
  void stop_fetch(Log& log);
  void fail(const Log& log, const std::string& what);

  KafkaShared& shared_;
  std::map<LogShard, Log> logs_;
  std::unordered_map<KafkaPlace, Log*> fetching_;
  std::deque<Log*> to_fetch_;
  std::deque<Queued> results_;
  std::size_t result_bytes_ = 0;
  std::shared_ptr<const KafkaEnds> ends_;
  std::unordered_map<LogShard, KafkaChain> handed_over_;
};

}  // namespace shoal::journal
