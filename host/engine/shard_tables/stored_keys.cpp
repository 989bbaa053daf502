#include "host/engine/shard_tables/stored_keys.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/engine/messages/stored_message.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {

namespace {

// A tick deletes this many rows, and two more for each that was put since the previous tick.
constexpr std::size_t expired_rows_min = 64;
constexpr std::size_t expired_rows_max = 8'192;
constexpr std::size_t erased_replies_freed_at_once = 4'096;

// The first byte of a row's entity in the table. The entity's id or the reply token follows it.
enum class KeyRow : char { key = 'k', reply = 'r', token = 't' };

std::string owner_of(KeyRow kind, std::string_view id) {
  return std::string(1, static_cast<char>(kind)).append(id);
}

std::string owner_of(const journal::Reminder& item) {
  return owner_of(item.due_ms == journal::request_key ? KeyRow::key : KeyRow::reply, item.entity);
}

struct KeyPayload {
  RequestEntry entry;
  bool has_reply = false;
};

// A state that this release does not know still implies that the request has run.
KeyPayload read_key_payload(std::string_view payload) {
  journal::FieldReader fields(payload);
  fields.signed_number();  // the expiry
  KeyPayload read;
  read.entry.check = fields.number();
  const std::uint64_t state = fields.number();
  const bool is_known = state > 0 && state <= static_cast<std::uint64_t>(RequestState::forwarded);
  read.entry.outcome.state = is_known ? static_cast<RequestState>(state) : RequestState::done;
  read.entry.outcome.status = fields.number_of<std::uint32_t>();
  read.entry.outcome.codec = fields.number_of<std::uint32_t>();
  read.has_reply = fields.number() != 0;
  read.entry.outcome.body = fields.rest();
  return read;
}

// A forwarded request without its target ends in doubt.
void note_missing_reply(RequestOutcome& outcome) {
  if (outcome.state == RequestState::replied) {
    outcome = {RequestState::replied, SHOAL_STATUS_REPLY_NOT_KEPT, SHOAL_CODEC_BYTES,
               "the request has run, but its reply is no longer stored"};
  } else if (outcome.state == RequestState::refused) {
    outcome.body = "the entity has rejected the request; the reason is no longer stored";
  }
}

}  // namespace

// The name is text, because a table takes the bytes before a NUL for the name of a collection.
StoredKeys::Key::Key(std::string_view id, const RequestKey& key)
    : entity(id), name(fmt::format("{:016x}{:016x}", key.high, key.low)) {}

StoredKeys::StoredKeys(RequestWindow::Options window, RowBudget* budget, StoreReader& store)
    : window_(std::move(window)),
      store_(store),
      table_(window_.has_store ? budget : nullptr, &store, {RowTable::request_keys, RowTable::key_times}) {}

void StoredKeys::for_each_item(const Place& place, const RequestEntry& entry,
                               const std::function<void(const journal::Reminder&)>& visit) {
  const RequestOutcome& outcome = entry.outcome;
  const bool is_deferred = outcome.state == RequestState::deferred;
  const bool has_reply = !is_deferred && !outcome.body.empty();
  std::string payload;
  FieldAppender fields(payload);
  journal::put_signed(fields, place.expires_ms);
  fields.put(entry.check);
  fields.put(static_cast<std::uint64_t>(outcome.state));
  fields.put(outcome.status);
  fields.put(outcome.codec);
  fields.put(has_reply ? 1 : 0);
  if (is_deferred) fields.put_bytes(outcome.body);
  visit({place.key.entity, place.key.name, journal::request_key, payload});
  if (!has_reply) return;
  payload.clear();
  journal::put_signed(fields, place.reply_expires_ms);
  fields.put_bytes(outcome.body);
  visit({place.key.entity, place.key.name, journal::request_reply, payload});
}

void StoredKeys::apply(const journal::Reminder& item) {
  const std::int64_t expires_ms =
      std::max<std::int64_t>(journal::FieldReader(item.payload).signed_number(), 0);
  put(owner_of(item), {item.name, expires_ms, item.payload});
  if (item.due_ms != journal::request_key) return;
  const RequestOutcome outcome = read_key_payload(item.payload).entry.outcome;
  if (outcome.state == RequestState::deferred)
    put(owner_of(KeyRow::token, outcome.body), {item.name, expires_ms, item.entity});
}

void StoredKeys::put(std::string_view owner, const ReminderChange& row) {
  if (owner.size() > UINT16_MAX || row.name == alarm_name) return;  // only a damaged log has such an item
  table_.apply(owner, row);
  table_.free_erased(1);  // a replay has no ticks
  ++rows_put_;
  charge_window();
}

bool StoredKeys::contains(const journal::Reminder& item) {
  const auto row = table_.find(owner_of(item), item.name);
  return row && row->content == item.payload;
}

const RequestEntry* StoredKeys::find(const Key& key) {
  const auto row = table_.find(owner_of(KeyRow::key, key.entity), key.name);
  if (!row) return nullptr;
  KeyPayload read = read_key_payload(row->content);
  found_ = std::move(read.entry);
  if (!read.has_reply) return &found_;
  if (const auto reply = table_.find(owner_of(KeyRow::reply, key.entity), key.name)) {
    journal::FieldReader fields(reply->content);
    fields.signed_number();  // the expiry
    found_.outcome.body = fields.rest();
  } else {
    note_missing_reply(found_.outcome);
  }
  return has_failed() ? nullptr : &found_;
}

// A token's row stays until it expires, so only the key says whether its request still waits.
std::vector<StoredKeys::Key> StoredKeys::deferred_to(std::string_view token) {
  std::vector<Key> keys;
  table_.for_each_of(owner_of(KeyRow::token, token), [&keys](const ReminderChange& row) {
    keys.emplace_back(row.content, row.name);
    return true;
  });
  std::erase_if(keys, [&](const Key& key) {
    const RequestEntry* entry = find(key);
    return entry == nullptr || entry->outcome.state != RequestState::deferred || entry->outcome.body != token;
  });
  return keys;
}

bool StoredKeys::has_replies(std::string_view entity) {
  return size() > 0 && table_.has(owner_of(KeyRow::reply, entity));
}

void StoredKeys::erase_replies(std::string_view entity) {
  if (size() > 0) table_.erase(owner_of(KeyRow::reply, entity));
}

// Without a store, the oldest keys make room for new ones, but each is kept at least as long as in a window.
void StoredKeys::expire(std::int64_t now_ms) {
  table_.free_erased(erased_replies_freed_at_once);
  const bool lacks_memory = !window_.has_store && window_.bytes_used->load(std::memory_order_relaxed) >=
                                                      window_.bytes_max - window_.bytes_max / 4;
  if (lacks_memory) {
    const std::int64_t kept_ms = std::max(window_.window_ms, window_.longest_window_ms);
    now_ms += std::max<std::int64_t>(stored_key_retention_ms - kept_ms, 0);
  }
  const std::size_t count = std::min(expired_rows_min + 2 * std::exchange(rows_put_, 0), expired_rows_max);
  for (std::size_t deleted = 0; deleted < count; ++deleted) {
    const auto due = table_.due_by_clock(now_ms);
    if (!due) break;
    table_.apply(due->entity, {due->name, journal::reminder_cancelled, {}});
  }
  charge_window();
}

void StoredKeys::charge_window() {
  if (window_.has_store || bytes() == charged_bytes_) return;
  window_.bytes_used->fetch_add(bytes() - charged_bytes_, std::memory_order_relaxed);  // may wrap
  charged_bytes_ = bytes();
}

bool StoredKeys::drop_some() {
  const bool is_freed = table_.drop_some();
  charge_window();
  return is_freed;
}

void StoredKeys::clear() {
  table_.clear();
  charge_window();
}

// `apply` derives the rows of tokens.
bool StoredKeys::write_checkpoint(const CheckpointWriter& writer) {
  if (!table_.is_walking() || writer.is_light) return true;
  std::vector<journal::Reminder> items;
  table_.walk(writer.step_bytes, [&items](std::string_view owner, const ReminderChange& row) {
    const KeyRow kind{owner.front()};
    if (kind == KeyRow::token) return;
    items.push_back({owner.substr(1), row.name,
                     kind == KeyRow::key ? journal::request_key : journal::request_reply, row.content});
  });
  if (!items.empty()) writer.append(journal::CheckpointPart{{}, {}, items});
  return !table_.is_walking();
}

}  // namespace shoal::engine
