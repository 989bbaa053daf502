#pragma once
// Some keys of an application have had another default in an earlier cluster version. A stored document never
// changes its meaning, so a key that it lacks has its *former* default for ever. A key that a file lacks has
// the default of the active version, which is written into the revision. These functions convert between the
// two, and do no I/O. [any-thread]

#include <cstdint>
#include <string_view>

#include "host/config/document.hpp"

namespace shoal::config {

// From this cluster version on, a type is durable by default.
inline constexpr std::uint32_t default_durability_version = 4;

struct FormerDefault {
  Document::Kind kind = Document::Kind::type;
  std::string_view key;
  std::string_view value;            // as TOML
  std::uint32_t version = 0;         // the first cluster version with the schema's default
  std::string_view needed_key = {};  // if not empty, the key has no effect in an element without this one
};

// Returns null if the key's default has never changed.
const FormerDefault* find_former_default(std::string_view section, std::string_view key);

// Prepares a file's document for a revision of that version. Each default that the version has changed is
// written out, unless it depends on a module. Each other key is dropped if it has its former default, because
// that is the only form that the hosts of that version understand.
Document with_defaults(Document document, std::uint32_t version);

// Drops what `with_defaults` has written out, for display.
Document without_defaults(Document document, std::uint32_t version);

// Writes out the former defaults of a stored document whose cluster version rises from `from` to `to`, so
// that it keeps its meaning when it is read as a file.
Document with_former_defaults(Document document, std::uint32_t from, std::uint32_t to);

// Returns a displayed document as it should replace `file`: that file keeps each default that it spells out,
// and gains none. A new file gets the durabilities, which only the modules could imply.
Document as_saved_over(Document shown, std::uint32_t version, const Document& file);

// Spells the defaults in a file as `stored` does, so that the two differ only where the file has changed.
Document with_defaults_of(Document file, const Document& stored);

}  // namespace shoal::config
