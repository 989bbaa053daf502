#pragma once
// StoredKeys holds the idempotency keys that outside callers have used with a durable shard's entities, and
// the outcomes of those requests. The content follows the shard's log. Like rows, it is evicted to the state
// store, so the functions may wait for a read. stored_keys.md has the design.
//
// An instance is owned by the shard's journal. Times are Unix times in milliseconds. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/version.hpp"
#include "host/engine/shard_tables/reminders.hpp"
#include "host/engine/shard_tables/request_window.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

inline constexpr cluster::Version stored_keys_version = 4;
inline constexpr std::int64_t stored_key_retention_ms = std::int64_t{24} * 60 * 60 * 1000;

class StoredKeys {
 public:
  struct Key {
    Key(std::string_view id, std::string_view digits) : entity(id), name(digits) {}
    Key(std::string_view id, const RequestKey& key);

    std::string entity;
    std::string name;
  };
  // Says where an outcome is stored, and for how long.
  struct Place {
    Key key;
    std::int64_t expires_ms = 0;
    std::int64_t reply_expires_ms = 0;
  };

  // `budget` may be null. It and `store` must outlive this object.
  StoredKeys(RequestWindow::Options window, RowBudget* budget, StoreReader& store);
  ~StoredKeys() { clear(); }
  StoredKeys(const StoredKeys&) = delete;
  StoredKeys& operator=(const StoredKeys&) = delete;

  // Encodes an outcome as the items of a log record. An item is valid during its visit.
  static void for_each_item(const Place& place, const RequestEntry& entry,
                            const std::function<void(const journal::Reminder&)>& visit);
  // These two functions require item.is_of_request().
  void apply(const journal::Reminder& item);
  bool contains(const journal::Reminder& item);

  // Returns null if the key is unknown, or if the store has failed. The result is valid until the next call.
  const RequestEntry* find(const Key& key);
  // The keys of the requests that wait for a reply with this token.
  std::vector<Key> deferred_to(std::string_view token);
  bool has_failed() const { return store_.has_failed(); }
  bool has_replies(std::string_view entity);
  // The entity's keys stay.
  void erase_replies(std::string_view entity);
  // Deletes some of the keys and replies that have expired. If it is called at each tick, it keeps up with
  // the requests.
  void expire(std::int64_t now_ms);
  // A time before which `expire` has nothing to do. Without a store, a lack of memory shortens the retention.
  std::int64_t idle_until_ms() const { return window_.has_store || size() == 0 ? table_.idle_until_ms() : 0; }

  // --- These functions are like those of Reminders. Keys, replies and tokens each count as a row.
  std::size_t size() const { return table_.size(); }
  std::size_t bytes() const { return table_.bytes(); }
  RowWriteBack& write_back() { return table_.write_back(); }
  void resume_stored(std::span<const journal::RowCount> counts) { table_.resume_stored(counts); }
  bool drop_some();
  void clear();
  void begin_checkpoint(const CheckpointWriter& writer) { table_.begin_checkpoint(writer); }
  bool write_checkpoint(const CheckpointWriter& writer);

 private:
  void put(std::string_view owner, const ReminderChange& row);
  void charge_window();

  RequestWindow::Options window_;
  StoreReader& store_;
  Reminders table_;  // a row is due when it expires
  RequestEntry found_;
  std::size_t rows_put_ = 0;       // since the last call of `expire`
  std::size_t charged_bytes_ = 0;  // this table's part of the window's `bytes_used`
};

}  // namespace shoal::engine
