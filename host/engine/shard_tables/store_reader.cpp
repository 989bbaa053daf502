#include "host/engine/shard_tables/store_reader.hpp"

#include <utility>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

void StoreReader::fail(std::string why) {
  if (!std::exchange(has_failed_, true)) store_->discard(of_, std::move(why));
}

template <class Value, class Read>
Value StoreReader::read(const Read& call) {
  if (has_failed_) return {};
  watch_->enter_store(steady_ns());
  Result<Value> result = call(store_->state_store());
  watch_->leave_store(steady_ns());
  if (!result) fail(result.error().message);
  has_failed_ = has_failed_ || store_->has_failed(of_);
  return has_failed_ ? Value{} : std::move(result).value();
}

std::optional<std::string> StoreReader::row(std::string_view key) {
  return read<std::optional<std::string>>(
      [&](journal::StateStore& store) { return store.read_row(of_.shard, key); });
}

journal::ScannedRows StoreReader::scan(const journal::RowScan& scan) {
  return read<journal::ScannedRows>(
      [&](journal::StateStore& store) { return store.scan_rows(of_.shard, scan); });
}

std::optional<journal::ReadState> StoreReader::state(std::string_view id) {
  auto states = read<std::vector<std::optional<journal::ReadState>>>([&](journal::StateStore& store) {
    return store.read(of_.shard, {&id, 1});
  });
  return states.empty() ? std::nullopt : std::move(states.front());
}

bool StoreReader::may_have(std::string_view id) const {
  return has_failed_ || store_->state_store().may_have(of_.shard, id) || store_->has_failed(of_);
}

StoreReader::Sample StoreReader::sample(std::size_t count) {
  return read<Sample>([&](journal::StateStore& store) -> Result<Sample> {
    Sample states;
    for (const auto walk = store.walk(of_.shard); states.size() < count;) {
      SHOAL_TRY(state, walk->next());
      if (!state) break;
      states.emplace_back(std::move(state->entity), state->bytes.size());
    }
    return states;
  });
}

}  // namespace shoal::engine
