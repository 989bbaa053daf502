#include "host/engine/entities/durability/feed_loader.hpp"

#include <spdlog/spdlog.h>

#include <cstdint>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t loaded_bytes_at_once = 32 * 1024;
// The fixed cost of a state, as if it were that much larger.
constexpr std::size_t loaded_bytes_per_state = 128;

}  // namespace

bool FeedLoader::load_some(const Describe& describe) {
  if (!ids_) {
    ids_ = states_.ledger().ids(SIZE_MAX);
    attempt_ = context_.generations().attempt();
  }
  for (std::size_t bytes = 0; !ids_->empty(); ids_->pop_back()) {
    if (bytes >= loaded_bytes_at_once) return false;
    bytes += apply(ids_->back(), describe(*states_.ledger().find(ids_->back())));
  }
  ids_->shrink_to_fit();
  if (context_.policy.source_count == 0) context_.journal->feed()->mark_caught_up();
  return true;
}

bool FeedLoader::refresh_some(const DescribeId& describe) {
  const Generations& generations = context_.generations();
  if (generations.are_two() && !generations.is_standby()) return false;
  if (std::exchange(attempt_, generations.attempt()) != generations.attempt()) refreshed_ = "";
  if (!refreshed_) return false;
  for (std::size_t bytes = 0; bytes < loaded_bytes_at_once;) {
    refreshed_ = context_.journal->feed()->id_after(*refreshed_);
    if (!refreshed_) break;
    const auto json = describe(*refreshed_);
    bytes += json ? apply(*refreshed_, *json) : loaded_bytes_per_state;
  }
  return true;
}

std::size_t FeedLoader::apply(std::string_view id, const Result<std::string>& json) const {
  const bool is_readable = json && json.value().size() <= replica_state_bytes_max;
  context_.journal->feed()->apply(is_readable ? FeedChange{FeedState::present, id, json.value()}
                                              : FeedChange{FeedState::unreadable, id});
  if (!is_readable && context_.shared_state->feed_lines.admits()) {
    spdlog::error("type {} entity {}: replicas keep its former state, and new hosts lack it: {}",
                  context_.type->name, id, json ? "its JSON is too large" : json.error().message);
  }
  return loaded_bytes_per_state + (json ? json.value().size() : 0);
}

}  // namespace shoal::engine
