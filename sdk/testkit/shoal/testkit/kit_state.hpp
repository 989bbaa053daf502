#pragma once
// The Kit's access to entity state: save, load, describe, rows and events. Included by kit.hpp.

#include <algorithm>
#include <cstdint>

#include "shoal/testkit/kit.hpp"

namespace shoal::testkit {

// Provides bytes in fixed-size chunks. Each chunk is a separate allocation that the next call frees.
class ChunkedReader {
 public:
  ChunkedReader(std::string_view bytes, std::size_t chunk_bytes)
      : rest_(bytes), chunk_bytes_(chunk_bytes), abi_{sizeof(shoal_reader), 0, this, bytes.size(), &read} {}
  ChunkedReader(const ChunkedReader&) = delete;
  ChunkedReader& operator=(const ChunkedReader&) = delete;

  const shoal_reader* abi() const { return &abi_; }

 private:
  static shoal_status read(void* state, std::uint64_t size_max, shoal_bytes* chunk) {
    auto& reader = *static_cast<ChunkedReader*>(state);
    if (size_max == 0) return SHOAL_STATUS_INVALID_ARGUMENT;
    const auto size = static_cast<std::size_t>(
        std::min<std::uint64_t>({size_max, reader.chunk_bytes_, reader.rest_.size()}));
    reader.chunk_ = std::make_unique<std::uint8_t[]>(size + 1);
    std::copy_n(reader.rest_.begin(), size, reader.chunk_.get());
    reader.rest_.remove_prefix(size);
    *chunk = {reader.chunk_.get(), size};
    return SHOAL_STATUS_OK;
  }

  std::string_view rest_;
  std::size_t chunk_bytes_;
  std::unique_ptr<std::uint8_t[]> chunk_;
  shoal_reader abi_;
};

SHOAL_DETAIL_KIT Incarnation& Kit::in_memory(std::string_view id) {
  const auto found = entities_.find(std::string(id));
  require(found != entities_.end(), "entity '" + std::string(id) + "' is not in memory");
  return *found->second;
}

SHOAL_DETAIL_KIT std::string Kit::save(std::string_view id) { return save_as(id, type_->state_version); }

SHOAL_DETAIL_KIT std::string Kit::save_as(std::string_view id, std::uint32_t state_version) {
  const std::string type = "type '" + std::string(type_->name) + "'";
  require(type_->save != nullptr, type + " has no save");
  require(state_version >= state_version_min() && state_version <= type_->state_version,
          type + " cannot write state version " + std::to_string(state_version) +
              " (in C++: revert(OlderState&) const)");
  StringWriter writer(std::size_t{1} << 30);
  const void* const slot = in_memory(id).slot.memory();
  const shoal_status status = state_version == type_->state_version
                                  ? type_->save(type_instance_, slot, writer.abi())
                                  : type_->save_as(type_instance_, slot, state_version, writer.abi());
  require(status == SHOAL_STATUS_OK, "save of entity '" + std::string(id) +
                                         "': " + std::string(to_string(Status{status})) + ": " + last_line());
  return writer.text();
}

SHOAL_DETAIL_KIT Status Kit::load_in_chunks(std::string_view id, std::uint32_t state_version,
                                            std::string_view state, std::size_t chunk_bytes) {
  require(type_->load != nullptr, "type '" + std::string(type_->name) + "' has no load");
  const std::string name(id);
  discard(name);
  if (const auto failed = construct(name, nullptr)) return failed->status;
  ChunkedReader reader(state, chunk_bytes);
  const shoal_status status =
      type_->load(type_instance_, in_memory(id).slot.memory(), state_version, reader.abi());
  if (status != SHOAL_STATUS_OK) discard(name);
  return Status{status};
}

SHOAL_DETAIL_KIT Status Kit::load(std::string_view id, std::uint32_t state_version, std::string_view state) {
  return load_in_chunks(id, state_version, state, state.size() + 1);
}

SHOAL_DETAIL_KIT Status Kit::reload(std::string_view id) {
  const std::string state = save(id);
  return load_in_chunks(id, type_->state_version, state, 1);
}

SHOAL_DETAIL_KIT std::string Kit::describe(std::string_view id) {
  require(type_->describe != nullptr, "type '" + std::string(type_->name) + "' has no describe");
  StringWriter writer(std::size_t{1} << 30);
  const shoal_status status = type_->describe(type_instance_, in_memory(id).slot.memory(), writer.abi());
  require(status == SHOAL_STATUS_OK, "describe of entity '" + std::string(id) +
                                         "': " + std::string(to_string(Status{status})) + ": " + last_line());
  return writer.text();
}

SHOAL_DETAIL_KIT std::vector<std::string> Kit::describe_rows(std::string_view id) {
  require(type_->describe_row != nullptr, "type '" + std::string(type_->name) + "' has no describe_row");
  std::vector<std::string> described;
  for (const auto& [key, value] : rows(id)) {
    StringWriter writer(std::size_t{1} << 30);
    const shoal_row row{detail::to_abi(key), detail::to_abi(value)};
    const shoal_status status = type_->describe_row(type_instance_, &row, writer.abi());
    require(status == SHOAL_STATUS_OK, "describe_row of entity '" + std::string(id) + "': " + last_line());
    described.push_back(writer.text());
  }
  return described;
}

SHOAL_DETAIL_KIT const std::vector<Event>& Kit::events(std::string_view id) const {
  static const std::vector<Event> none;
  const auto found = events_.find(std::string(id));
  return found == events_.end() ? none : found->second;
}

SHOAL_DETAIL_KIT bool Kit::empty() const {
  return entities_.empty() && events_.empty() && reminders_.empty() && stored_timers_.empty() &&
         alarms_.by_time().empty() &&
         std::all_of(rows_.begin(), rows_.end(), [](const auto& entity) { return entity.second.empty(); });
}

SHOAL_DETAIL_KIT Turn Kit::stop(std::string_view id, StopReason reason) {
  in_memory(id);
  return last_turn(std::string(id), reason);
}

SHOAL_DETAIL_KIT std::string Kit::last_line() const {
  const auto lines = shared_->host.lines();
  return lines.empty() ? "the module logged no reason" : lines.back().text;
}

}  // namespace shoal::testkit
