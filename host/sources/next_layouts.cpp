#include "host/sources/next_layouts.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sources {

NextLayouts::Answer NextLayouts::find(const std::string& type, const LayoutQuestion& question) {
  const std::lock_guard lock(mutex_);
  const auto found = searches_.find(type);
  if (found != searches_.end() && found->second.question == question) return found->second.answer;
  searches_.insert_or_assign(type, Search{question});
  alarm_.ring();
  return std::nullopt;
}

void NextLayouts::forget(const std::string& type) {
  const std::lock_guard lock(mutex_);
  searches_.erase(type);
}

void NextLayouts::poll() {
  std::unique_lock lock(mutex_);
  const std::map<std::string, Search> searches = searches_;
  lock.unlock();
  for (const auto& [type, asked] : searches) {
    if ((asked.answer && asked.answer->has_value()) || alarm_.is_stopping()) continue;
    Answer answer = search(type, asked.question);
    const std::lock_guard lock_again(mutex_);
    const auto found = searches_.find(type);
    if (found != searches_.end() && found->second.question == asked.question)
      found->second.answer = std::move(answer);
  }
}

Result<std::uint32_t> NextLayouts::partitions_min(Source& source) {
  SHOAL_TRYV(finder_.find_topics(source));
  SHOAL_TRY(counts, finder_.partition_counts(source));
  return std::ranges::min_element(counts, {}, &PartitionCounts::value_type::second)->second;
}

// As at startup, the type opens if one of its sources can. The other topics may have more partitions, if some
// were added.
NextLayouts::Answer NextLayouts::search(const std::string& type, const LayoutQuestion& question) {
  Answer missing;
  const Source* first = nullptr;
  std::uint32_t partition_count = UINT32_MAX;
  for (const auto& source : sources_) {
    if (source->config->type != type || source->definition() != question.definition) continue;
    const Result<std::uint32_t> count = partitions_min(*source);
    if (!count && count.error().code != ErrorCode::not_found) return Answer(count.error());
    if (!count) missing.emplace(count.error());
    if (!count) continue;
    if (first == nullptr) first = source.get();
    partition_count = std::min(partition_count, count.value());
  }
  if (first == nullptr) return missing;
  const auto logged = shards_.logged_shard_count(*first);
  if (!logged) return Answer(logged.error());
  const std::uint32_t shard_count =
      first->type_settings().shards.value_or(logged.value().value_or(partition_count));
  if (question.like && question.like->shard_count == shard_count)
    return Answer(engine::TypeLayout{question.like->placement, question.like->partitioner});
  return types_.choose_layout(*first, shard_count, {});
}

}  // namespace shoal::sources
