#pragma once
// PartitionIssues holds the reasons why the lanes have stopped reading partitions of one source. A partition
// has at most one issue, the latest. An issue that only Kafka can explain, such as a missing offset, is also
// queued as a question for the TopicWatch.
//
// An instance is owned by the Source, whose mutex guards it. [any-thread]

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/partitions/source_plan.hpp"

namespace shoal::sources {

class PartitionIssues {
 public:
  // The reasons, keyed by "topic/partition".
  const std::map<std::string, std::string>& reasons() const { return reasons_; }
  bool empty() const { return reasons_.empty(); }
  // Whether a partition has stopped before a misplaced record.
  bool has_misplaced() const { return !misplaced_.empty() && !empty(); }

  // Requires: the kind is `stopped`, `blocked`, `unblocked`, `offset_gone` or `topic_gone`.
  void report(engine::PartitionEvent event);
  // Drops the issue and the questions of a partition that has left this host.
  void forget(const engine::PartitionEvent& left);
  // Drops the issues of the topic's partitions, and all questions.
  void forget_topic(const std::string& topic);

  // --- Questions
  const std::vector<engine::PartitionEvent>& questions() const { return questions_; }
  std::vector<engine::PartitionEvent> take_questions() { return std::exchange(questions_, {}); }
  void ask_again(engine::PartitionEvent question) { questions_.push_back(std::move(question)); }
  // Whether the question is still its partition's issue. A more serious one may have replaced it.
  bool is_current(const engine::PartitionEvent& question) const;
  // These two functions answer a question. Requires: `is_current(question)`.
  void explain(const engine::PartitionEvent& question, std::string reason);
  void resolve(const engine::PartitionEvent& question);

 private:
  std::map<std::string, std::string> reasons_;
  std::set<std::string> misplaced_;  // the partitions whose latest event was about a misplaced record
  std::vector<engine::PartitionEvent> questions_;
};

}  // namespace shoal::sources
