#pragma once
// ModuleOffsets calls the modules that store Kafka offsets themselves, for example in a database. It gets the
// start offsets of sources from these modules, and gives the modules the final offsets to store. It calls a
// source's rebalance listener in the same way.
//
// A module may block in these calls. The calls therefore run one at a time on a dedicated thread, [offsets],
// and delay neither the lanes nor other sources' Kafka requests. Callers do not block either, but poll until
// the result is available. A call that never returns leaves its source waiting, is reported, and turns the
// host's shutdown into a forced shutdown.
//
// Bounds: there is at most one pending query per source, and one pending `release` per partition.

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "host/kafka/topics.hpp"
#include "host/modules/generation.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

class ModuleOffsets {
 public:
  struct Options {
    std::chrono::milliseconds warn_after{0};  // a call is reported as overdue after this time; 0 means never
    std::function<void()> on_answer;          // called when a result is available. [offsets]
  };
  // A query for start offsets. In `partitions`, the partitions of one topic must be adjacent.
  struct Question {
    std::string module;
    std::string source;
    std::vector<kafka::TopicPartition> partitions;
  };
  // The result has one entry per partition, which is nullopt if the module has no offset.
  using Starts = std::vector<std::optional<Offset>>;

  explicit ModuleOffsets(Options options);
  // Waits for the call in progress.
  ~ModuleOffsets();
  ModuleOffsets(const ModuleOffsets&) = delete;
  ModuleOffsets& operator=(const ModuleOffsets&) = delete;

  // Registers a generation (a loaded version of a module). If it implements offset storage, later calls for
  // its module id go to this generation. [control]
  void add(std::shared_ptr<const modules::Generation> module);
  // Unregisters the module. Calls that are already queued still reach the module. [control]
  void remove(const std::string& module);

  // Fails with not_found if no loaded module with this id stores offsets. Requires: no module is added
  // concurrently.
  Result<std::shared_ptr<const modules::Generation>> find(const std::string& module) const;

  // Starts the query, or polls for its result, which is returned only once.
  // Errors: unavailable while the query is pending; not_found as for `find`; failed if the module reports an
  // error. [any-thread]
  Result<Starts> starts(const Question& question);

  // Gives the module the final offsets of the partitions. Pending releases are batched, and the newest offset
  // of a partition wins. The offset -1 reports a partition as lost. A failure is logged. [any-thread]
  void release(const Question& question, const std::vector<Offset>& next);

  // True if no call is running or queued. [any-thread]
  bool is_idle() const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Asked {
    Question question;
    std::uint64_t ticket = 0;
    Clock::time_point since;
    std::optional<Result<Starts>> answer;
  };

  using Ends = std::map<std::pair<std::string, Partition>, Offset>;  // keyed by topic and partition

  Error not_yet(const Asked& asked) const;
  void put(std::function<void()> call);
  void run();

  Options options_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  // The modules that store offsets, keyed by module id.
  std::map<std::string, std::shared_ptr<const modules::Generation>> modules_;
  std::map<std::string, Asked> asked_;      // the pending queries, keyed by source
  std::map<std::string, Ends> unreleased_;  // the offsets that wait to be passed on, keyed by source
  std::deque<std::function<void()>> calls_;
  std::uint64_t tickets_ = 0;
  bool calling_ = false;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::sources
