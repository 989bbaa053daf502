#pragma once
// A ConnectConverter reads what Kafka Connect's JsonConverter writes with schemas.enable=true: an object with
// the members `schema` and `payload`. It caches the compiled schemas. Only one thread may use it at a time.

#include <memory>
#include <string_view>

#include "codecs/connect_schema.hpp"
#include "lru_cache.hpp"
#include "shoal/detail/json_decoder.hpp"

namespace shoal::registry {

class ConnectConverter {
 public:
  // These are like Schema's functions. The name that they return is valid until the next call.
  std::string_view decode(const Payload& record, Workspace& workspace, Buffer& out);
  std::string_view describe(const Payload& record, Buffer& out);

 private:
  template <class ReadPayload>
  std::string_view read_envelope(std::string_view bytes, ReadPayload read_payload);
  void read_schema(detail::JsonParser& in, const char* end);

  LruCache<std::unique_ptr<const codecs::ConnectSchema>> schemas_;  // by their text
  const codecs::ConnectSchema* schema_ = nullptr;                   // the last one; null if that was `null`
};

}  // namespace shoal::registry
