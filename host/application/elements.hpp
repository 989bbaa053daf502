#pragma once
// These functions read and compare the elements of documents, for changes.hpp.

#include <set>
#include <string>
#include <vector>

#include "host/api/application.hpp"
#include "host/config/document.hpp"

namespace shoal::application {

// The value of a key as TOML, or else its default, or else an empty string.
std::string value_of(const config::Document::Element& element, const std::string& key);
// Like `value_of`, but a string is returned without its quotes.
std::string text_of(const config::Document::Element& element, const std::string& key);

// The type that a table describes or a source feeds; empty for a module or a sink.
std::string type_of(const config::Document::Element& element);
// Whether the table says what is persisted, even if that is nothing.
bool has_durability(const config::Document::Element& type);
bool is_durable(const config::Document::Element& type);
bool has_source(const config::Document& document, const std::string& type);
std::set<std::string> upstream_of(const config::Document::Element& type);
// See config::is_timed.
bool is_timed(const config::Document& document, const std::string& type);

// An element that differs between two documents. On the side that lacks it, it has no keys.
struct Difference {
  config::Document::Kind kind() const { return to.kind; }
  const std::string& name() const { return to.name; }

  config::Document::Element from;
  config::Document::Element to;
  bool is_added = false;
  bool is_removed = false;
  std::vector<std::string> keys{};  // those that are not written alike, in order
};

// The result is ordered by kind. The order of the elements within a document makes no difference.
std::vector<Difference> compare(const config::Document& from, const config::Document& to);

// Describes the difference with the values that are in effect, which include the defaults.
management::ApplicationChange change_of(const Difference& difference);

}  // namespace shoal::application
