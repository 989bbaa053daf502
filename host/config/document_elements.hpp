#pragma once
// These functions turn the validated tables of a file into a Document, and keep secrets out of it.

#include <string>
#include <vector>

#include "host/config/document.hpp"
#include "host/config/references.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// A module, type, source or sink of a file, with the keys that differ from their defaults, except `name`.
struct GivenElement {
  Document::Kind kind = Document::Kind::module;
  std::string name;
  Table keys;
};

// For a host's file: moves each secret and each per-host key into `values`, and leaves a reference. The
// value's name is that of the key, such as "types.order.config.password".
void move_secrets(std::vector<GivenElement>& elements, HostValues& values, std::vector<Problem>& problems);

// For an application's file: reports each key that `move_secrets` would move.
void refuse_secrets(std::vector<GivenElement> elements, std::vector<Problem>& problems);

// Reports a document that is too large. Requires: the elements are in a document's order.
Document document_of(const std::vector<GivenElement>& elements, std::vector<Problem>& problems);

// Returns the type's table, which is added without keys if it is missing.
Document::Element& add_table(Document& document, const std::string& type);
// Sets a key of a type's table to a TOML value. An empty string removes the key, and a table without keys.
void set_type_key(Document& document, const std::string& type, const std::string& key,
                  const std::string& value);

// Returns the lines of the element's table, without its header.
std::string to_toml(const Document::Element& element);

}  // namespace shoal::config
