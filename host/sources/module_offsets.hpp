#pragma once
// ModuleOffsets: gets the start offsets of sources from modules, and gives them the final offsets to store.
//
// A module may block on its database in these calls, so they run one at a time on a dedicated thread
// [offsets], and delay neither the lanes nor other sources' Kafka requests. Callers do not block either, but
// poll until the result is available. A call that never returns leaves its source waiting, is reported, and
// makes the host's shutdown a forced one. Bounds: one pending query per source, and one pending release per
// partition.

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
    std::chrono::milliseconds warn_after{0};  // when a call is reported as overdue; 0: never
    std::function<void()> on_answer;          // a result is available. [offsets]
  };
  // The partitions of one topic are adjacent.
  struct Question {
    std::string module;
    std::string source;
    std::vector<kafka::TopicPartition> partitions;
  };
  using Starts = std::vector<std::optional<Offset>>;  // per partition; empty: the module has no offset

  explicit ModuleOffsets(Options options);
  // Waits for the call in progress.
  ~ModuleOffsets();
  ModuleOffsets(const ModuleOffsets&) = delete;
  ModuleOffsets& operator=(const ModuleOffsets&) = delete;

  // Makes this generation its module's offset storage, if it provides one. [control]
  void add(std::shared_ptr<const modules::Generation> module);
  // Calls that are queued still reach the module. [control]
  void remove(const std::string& module);

  // Fails with not_found if no loaded module with this id stores offsets. Requires: no module is added
  // concurrently.
  Result<std::shared_ptr<const modules::Generation>> find(const std::string& module) const;

  // Returns the result once. Errors: unavailable while it is pending; not_found as for `find`; failed if the
  // module reports an error. [any-thread]
  Result<Starts> starts(const Question& question);

  // Gives the module the final offsets of the partitions. Pending releases are batched, and the newest offset
  // of a partition wins. A failure is logged. [any-thread]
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

  using Ends = std::map<std::pair<std::string, Partition>, Offset>;  // by topic and partition

  Error not_yet(const Asked& asked) const;
  void put(std::function<void()> call);
  void run();

  Options options_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  // by id; those that store offsets
  std::map<std::string, std::shared_ptr<const modules::Generation>> modules_;
  std::map<std::string, Asked> asked_;      // by source
  std::map<std::string, Ends> unreleased_;  // by source
  std::deque<std::function<void()>> calls_;
  std::uint64_t tickets_ = 0;
  bool calling_ = false;
  bool stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::sources
