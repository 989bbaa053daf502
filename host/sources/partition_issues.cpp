#include "host/sources/partition_issues.hpp"

#include "host/sources/partition_name.hpp"

namespace shoal::sources {

void PartitionIssues::report(engine::PartitionEvent event) {
  using Kind = engine::PartitionEvent::Kind;
  const std::string name = name_of(event.topic, event.partition);
  if (event.is_misplaced) {
    misplaced_.insert(name);
  } else {
    misplaced_.erase(name);
  }
  if (event.kind == Kind::unblocked) {
    reasons_.erase(name);
    return;
  }
  reasons_[name] = event.reason;
  if ((event.kind != Kind::stopped && event.kind != Kind::blocked) || event.missing_ms)
    questions_.push_back(std::move(event));
}

void PartitionIssues::forget(const engine::PartitionEvent& left) {
  const std::string name = name_of(left.topic, left.partition);
  reasons_.erase(name);
  misplaced_.erase(name);
  std::erase_if(questions_, [&left](const engine::PartitionEvent& question) {
    return question.topic == left.topic && question.partition == left.partition;
  });
}

void PartitionIssues::forget_topic(const std::string& topic) {
  std::erase_if(reasons_, [&topic](const auto& one) { return one.first.starts_with(topic + "/"); });
  questions_.clear();
}

bool PartitionIssues::is_current(const engine::PartitionEvent& question) const {
  const auto found = reasons_.find(name_of(question.topic, question.partition));
  return found != reasons_.end() && found->second == question.reason;
}

void PartitionIssues::explain(const engine::PartitionEvent& question, std::string reason) {
  reasons_.at(name_of(question.topic, question.partition)) = std::move(reason);
}

void PartitionIssues::resolve(const engine::PartitionEvent& question) {
  reasons_.erase(name_of(question.topic, question.partition));
}

}  // namespace shoal::sources
