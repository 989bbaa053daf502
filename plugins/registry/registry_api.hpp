#pragma once
// The operations of Confluent's REST API that the format needs. All of them block. They throw Retry if the
// registry gives no usable answer, and SchemaError if its answer is negative. [any-thread]

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "framing.hpp"
#include "lru_cache.hpp"
#include "registered_schema.hpp"
#include "rest_client.hpp"

namespace shoal::registry {

class RegistryApi {
 public:
  // Requires: the client outlives this object.
  explicit RegistryApi(RestClient& client) : client_(client) {}

  // An id is unique only within a context, which the registry finds by the subject.
  SchemaDocument by_id(SchemaId id, const std::string& subject);
  SchemaDocument latest(const std::string& subject);
  // Fetches the document's references: at most 1,000, in 100 levels, with 16 MiB in total.
  RegisteredSchema compile(const SchemaDocument& document);

  // Returns the subject's version that equals the document, if there is one.
  std::optional<SchemaDocument> find(const std::string& subject, const SchemaDocument& document);
  void check_compatibility(const std::string& subject, const SchemaDocument& document);
  // Registers a version, and returns its id.
  std::uint32_t add(const std::string& subject, const SchemaDocument& document);

 private:
  struct Closure;
  struct CachedVersion {
    std::string response;
    std::chrono::steady_clock::time_point expires_at;
  };

  void collect(const SchemaDocument& document, std::size_t depth, Closure& closure);
  SchemaDocument referenced(const SchemaDocument::Reference& reference);

  RestClient& client_;
  std::mutex mutex_;
  LruCache<CachedVersion> versions_;  // by path
};

}  // namespace shoal::registry
