// These functions encode and decode an ask for storage in a shard's log. The log stores the asks that durable
// entities make, and the asks that they forward. journal/FORMAT.md lists the fields.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "host/engine/messages/envelope.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {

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
// The result's string views point into the reader's bytes. Returns nullopt if the fields are truncated or out
// of range.
std::optional<EnvelopeParts> take_stored_ask(journal::FieldReader& fields);

}  // namespace shoal::engine
