#include "host/config/former_defaults.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "host/config/document_elements.hpp"
#include "host/config/schema.hpp"

namespace shoal::config {
namespace {

constexpr std::uint32_t excluded_idle_partitions_version = 4;
constexpr std::uint32_t checked_sink_timestamp_version = 4;

// A row is never removed, because stored revisions depend on it.
constexpr std::array former_defaults{
    FormerDefault{Document::Kind::type, "durability", R"("none")", default_durability_version},
    FormerDefault{Document::Kind::source, "idle_partitions", R"("clock")", excluded_idle_partitions_version,
                  "time"},
    FormerDefault{Document::Kind::sink, "timestamp", R"("event")", checked_sink_timestamp_version},
};

// Empty if the default depends on a module.
std::string_view current_default(const FormerDefault& row) {
  return find_key(section_of(row.kind), row.key)->literal;
}

// Returns an empty string if the element is null or lacks the key.
std::string_view written_value(const Document::Element* element, const FormerDefault& row) {
  if (element == nullptr) return {};
  const auto found = element->keys.find(std::string(row.key));
  return found == element->keys.end() ? std::string_view() : found->second;
}

void write_out(Document::Element& element, const FormerDefault& row, std::string_view value) {
  const bool has_effect = row.needed_key.empty() || element.keys.contains(std::string(row.needed_key));
  if (has_effect && !value.empty()) element.keys.emplace(row.key, value);
}

void drop_value(Document::Element& element, const FormerDefault& row, std::string_view value) {
  if (written_value(&element, row) == value) element.keys.erase(std::string(row.key));
}

// Calls `edit` with each element and each row of its kind.
template <class Edit>
Document edited(Document document, const Edit& edit) {
  for (Document::Element& element : document.elements) {
    for (const FormerDefault& row : former_defaults) {
      if (row.kind == element.kind) edit(element, row);
    }
  }
  std::erase_if(document.elements, [](const Document::Element& one) {
    return one.kind == Document::Kind::type && one.keys.empty();
  });
  return document;
}

}  // namespace

const FormerDefault* find_former_default(std::string_view section, std::string_view key) {
  const auto* const found = std::ranges::find_if(former_defaults, [&](const FormerDefault& row) {
    return row.key == key && section_of(row.kind) == section;
  });
  return found == former_defaults.end() ? nullptr : found;
}

Document with_defaults(Document document, std::uint32_t version) {
  return edited(std::move(document), [version](Document::Element& element, const FormerDefault& row) {
    version >= row.version ? write_out(element, row, current_default(row))
                           : drop_value(element, row, row.value);
  });
}

Document without_defaults(Document document, std::uint32_t version) {
  return edited(std::move(document), [version](Document::Element& element, const FormerDefault& row) {
    if (version >= row.version) drop_value(element, row, current_default(row));
  });
}

Document with_former_defaults(Document document, std::uint32_t from, std::uint32_t to) {
  return edited(std::move(document), [from, to](Document::Element& element, const FormerDefault& row) {
    if (from < row.version && row.version <= to) write_out(element, row, row.value);
  });
}

Document as_saved_over(Document shown, std::uint32_t version, const Document& file) {
  if (file.elements.empty()) return shown;
  for (const Document::Element& type : file.elements) {
    if (type.kind == Document::Kind::type) add_table(shown, type.name);
  }
  return edited(std::move(shown), [&](Document::Element& element, const FormerDefault& row) {
    const std::string_view listed = written_value(file.find(element.kind, element.name), row);
    const bool is_current = version >= row.version;
    const bool follows_module = current_default(row).empty();
    if (listed == (is_current && !follows_module ? current_default(row) : row.value))
      write_out(element, row, listed);
    if (listed.empty() && is_current && follows_module && written_value(&element, row) != row.value)
      element.keys.erase(std::string(row.key));
  });
}

// A type that is durable by default may have no table in the file.
Document with_defaults_of(Document file, const Document& stored) {
  for (const Document::Element& type : stored.elements) {
    const auto is_heir = [&](const Document::Element& other) {
      const auto former = other.keys.find("renamed_from");
      return former != other.keys.end() && former->second == '"' + type.name + '"';
    };
    if (type.kind == Document::Kind::type && std::ranges::none_of(file.elements, is_heir))
      add_table(file, type.name);
  }
  return edited(std::move(file), [&stored](Document::Element& element, const FormerDefault& row) {
    const std::string_view value = written_value(stored.find(element.kind, element.name), row);
    if (value.empty()) drop_value(element, row, row.value);
    const std::string_view current = current_default(row);
    if (current.empty() ? value != row.value : value == current) write_out(element, row, value);
  });
}

}  // namespace shoal::config
