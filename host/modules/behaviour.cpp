#include "host/modules/behaviour.hpp"

#include <algorithm>
#include <new>

#include "host/modules/handshake.hpp"
#include "host/modules/logged_error.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::modules {

namespace {

struct Target {
  std::vector<std::uint8_t>* bytes;
  std::size_t capacity;
};

shoal_status append(void* state, shoal_bytes chunk) {
  auto& target = *static_cast<Target*>(state);
  if (chunk.size > target.capacity) return SHOAL_STATUS_TOO_LARGE;
  try {
    target.bytes->insert(target.bytes->end(), chunk.data, chunk.data + chunk.size);
  } catch (const std::bad_alloc&) {
    return SHOAL_STATUS_OUT_OF_MEMORY;
  }
  target.capacity -= chunk.size;
  return SHOAL_STATUS_OK;
}

shoal_status take(void* state, std::uint64_t size_max, shoal_bytes* chunk) {
  auto& rest = *static_cast<shoal_bytes*>(state);
  const std::uint64_t size = std::min(size_max, rest.size);
  *chunk = {rest.data, size};
  rest = {rest.data + size, rest.size - size};
  return SHOAL_STATUS_OK;
}

}  // namespace

const shoal_message_type& Behaviour::message(std::uint32_t index) const {
  SHOAL_ASSERT(index < table_.message_count);
  return *table_element(table_.messages, index);
}

const shoal_event_type& Behaviour::event(std::uint32_t index) const {
  SHOAL_ASSERT(index < table_.event_count);
  return *table_element(table_.events, index);
}

shoal_status Behaviour::save(const void* slot, std::size_t bytes_max,
                             std::vector<std::uint8_t>& bytes) const {
  const std::size_t before = bytes.size();
  Target target{&bytes, bytes_max};
  const shoal_writer writer{sizeof(shoal_writer), 0, &target, &append};
  const shoal_status status = save(slot, writer);
  if (status != SHOAL_STATUS_OK) bytes.resize(before);
  return status;
}

shoal_status Behaviour::save_as(const void* slot, std::uint32_t version,
                                std::vector<std::uint8_t>& bytes) const {
  clear_logged_error();
  if (version < state_version_min() || version > table_.state_version) return SHOAL_STATUS_UNSUPPORTED;
  const std::size_t before = bytes.size();
  Target target{&bytes, SIZE_MAX};
  const shoal_writer writer{sizeof(shoal_writer), 0, &target, &append};
  begin_error_capture();
  const shoal_status status =
      version == table_.state_version ? save(slot, writer) : table_.save_as(state_, slot, version, &writer);
  end_error_capture(status);
  if (status != SHOAL_STATUS_OK) bytes.resize(before);
  return status;
}

shoal_status Behaviour::load(void* slot, std::uint32_t version, shoal_bytes state) const {
  clear_logged_error();
  if (version > table_.state_version) return SHOAL_STATUS_UNSUPPORTED;
  const shoal_reader reader{sizeof(shoal_reader), 0, &state, state.size, &take};
  begin_error_capture();
  const shoal_status status = load(slot, version, reader);
  end_error_capture(status);
  return status;
}

}  // namespace shoal::modules
