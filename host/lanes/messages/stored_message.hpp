// The encoding of an ask inside a shard's log: an ask of a durable entity, or one that an entity has
// forwarded. journal/FORMAT.md has the fields. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "host/lanes/messages/envelope.hpp"
#include "journal/fields.hpp"

namespace shoal::lanes {

// Appends fields to a string, with the interface of journal::FieldWriter.
class FieldAppender {
 public:
  explicit FieldAppender(std::string& bytes) : bytes_(bytes) {}

  void put(std::uint64_t number) {
    std::array<char, 10> varint{};
    journal::FieldWriter writer(varint.data());
    writer.put(number);
    bytes_.append(varint.data(), static_cast<std::size_t>(writer.end() - varint.data()));
  }
  void put_bytes(std::string_view bytes) { bytes_.append(bytes); }

 private:
  std::string& bytes_;
};

// Writes the ask without its reply address, deadline and ask id.
void put_stored_ask(FieldAppender& fields, const EnvelopeParts& ask);
// The views point into the reader's bytes. Returns nullopt if the fields are truncated or out of range.
std::optional<EnvelopeParts> take_stored_ask(journal::FieldReader& fields);

}  // namespace shoal::lanes
