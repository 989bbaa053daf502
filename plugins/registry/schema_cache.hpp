#pragma once
// The schemas that records have named, and the thread that fetches them. A failed fetch is repeated with
// back-off, but only while somebody keeps asking for the schema. [any-thread]

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "framing.hpp"
#include "lru_cache.hpp"
#include "registered_schema.hpp"
#include "settings.hpp"

namespace shoal::registry {

// What identifies a schema: its id as on the wire, followed by the subject of the record's topic.
struct SchemaKey {
  SchemaId id() const { return {bytes.substr(0, SchemaId{bytes}.is_guid() ? 17 : 5)}; }
  std::string subject() const { return std::string(bytes.substr(id().bytes.size())); }

  std::string_view bytes;
};

class SchemaCache {
 public:
  // May block. Throws SchemaError if the schema is unknown or unusable; any other exception is transient.
  using Fetch = std::function<RegisteredSchema(SchemaKey)>;

  SchemaCache(Fetch fetch, UnknownSchemas unknown_schemas);
  // Waits for a running fetch.
  ~SchemaCache();

  // Never waits for the registry. Throws Retry until the schema is there, or DecodeError if it is refused.
  RegisteredSchema get(SchemaKey key);

 private:
  using Clock = std::chrono::steady_clock;
  enum class State { waiting, unknown, refused };
  struct Entry {
    std::optional<RegisteredSchema> schema;
    State state = State::waiting;
    std::string reason = "it is being fetched from the schema registry";
    Clock::duration backoff{};
    Clock::time_point fetch_at;  // the earliest time of the next fetch
  };

  void run();
  Entry attempt(SchemaKey key) const;
  void store(SchemaKey key, Entry entry);

  const Fetch fetch_;
  const UnknownSchemas unknown_schemas_;
  std::mutex mutex_;
  std::condition_variable changed_;
  LruCache<Entry> entries_;
  std::deque<std::string> queue_;  // starts with the running fetch; if it is full, a later `get` adds the key
  Clock::time_point refusing_until_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::registry
