#include "schema_cache.hpp"

#include <pthread.h>

#include <algorithm>

#include "shoal/errors.hpp"

namespace shoal::registry {
namespace {

constexpr std::size_t queued_fetches_max = 256;
constexpr std::chrono::seconds fetch_backoff_min{1};
constexpr std::chrono::seconds fetch_backoff_max{4};
// A refusal is kept this long for the record that waits for it, and `fetch_backoff_min` after its first use.
constexpr std::chrono::seconds refusal_lifetime{30};

}  // namespace

SchemaCache::SchemaCache(Fetch fetch, UnknownSchemas unknown_schemas)
    : fetch_(std::move(fetch)), unknown_schemas_(unknown_schemas), thread_([this] { run(); }) {}

SchemaCache::~SchemaCache() {
  {
    const std::lock_guard lock(mutex_);
    is_stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

RegisteredSchema SchemaCache::get(SchemaKey key) {
  const std::lock_guard lock(mutex_);
  Entry* entry = entries_.find(key.bytes);
  if (entry == nullptr) entry = &entries_.put(key.bytes, {}, 0);
  if (entry->schema) return *entry->schema;
  const Clock::time_point now = Clock::now();
  if (now < entry->fetch_at && entry->state == State::refused) {
    entry->fetch_at = std::min(entry->fetch_at, now + fetch_backoff_min);
    throw DecodeError(entry->reason);
  }
  if (now >= entry->fetch_at && queue_.size() < queued_fetches_max &&
      std::ranges::find(queue_, key.bytes) == queue_.end()) {
    queue_.emplace_back(key.bytes);
    changed_.notify_one();
  }
  throw Retry("schema id " + key.id().text() + ": " + entry->reason);
}

void SchemaCache::run() {
  pthread_setname_np(pthread_self(), "registry");
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return is_stopping_ || !queue_.empty(); });
    if (is_stopping_) return;
    const SchemaKey key{queue_.front()};
    lock.unlock();
    Entry entry = attempt(key);
    lock.lock();
    store(key, std::move(entry));
    queue_.pop_front();
  }
}

SchemaCache::Entry SchemaCache::attempt(SchemaKey key) const {
  Entry entry;
  try {
    entry.schema = fetch_(key);
  } catch (const SchemaError& error) {
    entry.reason = error.what();
    if (unknown_schemas_ == UnknownSchemas::refuse) {
      entry.state = State::unknown;
    } else {
      entry.reason +=
          ": check config.url of the module registry, or set config.unknown_schemas = \"refuse\" to make "
          "such records dead letters";
    }
  } catch (const std::exception& error) {
    entry.reason = error.what();
  }
  return entry;
}

void SchemaCache::store(SchemaKey key, Entry entry) {
  const Entry* found = entries_.find(key.bytes);
  const Entry previous = found != nullptr ? *found : Entry{};
  const Clock::time_point now = Clock::now();
  entry.backoff = std::clamp<Clock::duration>(2 * previous.backoff, fetch_backoff_min, fetch_backoff_max);
  entry.fetch_at = now + entry.backoff;
  // A replica of the registry may lag behind a producer, so a refusal needs a second answer. That rule is
  // suspended right after a refusal, or a run of corrupt records would take a second each.
  if (entry.state == State::unknown && (previous.state != State::waiting || now < refusing_until_)) {
    entry.state = State::refused;
    entry.fetch_at = now + refusal_lifetime;
    refusing_until_ = now + fetch_backoff_max;
  }
  const std::size_t bytes = entry.schema ? entry.schema->text_bytes : entry.reason.size();
  entries_.put(key.bytes, std::move(entry), bytes);
}

}  // namespace shoal::registry
