#include "host/config/document_edit.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/config/document_elements.hpp"
#include "host/config/document_text.hpp"
#include "host/config/references.hpp"
#include "host/config/schema.hpp"
#include "host/config/toml_editor.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::config {
namespace {

using Elements = std::vector<const Document::Element*>;
using ElementKind = Document::Kind;

// Shoal's own comment, which comes and goes with the key sha256.
constexpr std::string_view pin_comment = "  # remove this line to deploy a new build";

Elements elements_of(const Document& document, ElementKind kind) {
  Elements elements;
  for (const Document::Element& element : document.elements) {
    if (element.kind == kind) elements.push_back(&element);
  }
  return elements;
}

// Those of `elements` that `other` lacks.
Elements missing_in(const Document& other, Elements elements) {
  std::erase_if(elements,
                [&](const Document::Element* one) { return other.find(one->kind, one->name) != nullptr; });
  return elements;
}

Table table_of(const Document::Element& element) {
  Result<Value> root = read_toml(to_toml(element), element.name);
  return root ? std::get<Table>(std::move(root).value().data) : Table();
}

TomlPath path_to(TomlPath table, const std::string& key) {
  table.push_back(key);
  return table;
}

void edit_table(TomlEditor& editor, const TomlPath& path, const Table& from, const Table& to) {
  const Table none;
  for (const auto& [key, value] : to) {
    const auto before = from.find(key);
    if (before != from.end() && write_toml(before->second) == write_toml(value)) continue;
    const Table* former = before == from.end() ? &none : std::get_if<Table>(&before->second.data);
    const Table* members = std::get_if<Table>(&value.data);
    if (former != nullptr && members != nullptr && !members->empty() && referenced_name(value) == nullptr) {
      edit_table(editor, path_to(path, key), *former, *members);
    } else {
      editor.set(path_to(path, key), write_toml(value));
    }
  }
  for (const auto& [key, value] : from) {
    if (!to.contains(key)) editor.erase(path_to(path, key));
  }
}

void edit_types(TomlEditor& editor, const Document& from, const Document& to) {
  for (const Document::Element* type : elements_of(to, ElementKind::type)) {
    const Document::Element* before = from.find(type->kind, type->name);
    if (before == nullptr) editor.add_table({"types", type->name});
    edit_table(editor, {"types", type->name}, before != nullptr ? table_of(*before) : Table(),
               table_of(*type));
  }
  for (const Document::Element* type : missing_in(to, elements_of(from, ElementKind::type)))
    editor.erase({"types", type->name});
}

void edit_list(TomlEditor& editor, ElementKind kind, const Document& from, const Document& to) {
  const std::string list(section_of(kind));
  const Elements listed = elements_of(from, kind);
  Elements added = missing_in(from, elements_of(to, kind));
  // A module is named by its path, so its new file looks like a removal and an addition.
  const Document::Element* successor = nullptr;
  if (kind == ElementKind::module && added.size() == 1 && missing_in(to, listed).size() == 1) {
    successor = added.front();
    added.clear();
  }
  std::size_t index = 0;
  for (const Document::Element* before : listed) {
    const Document::Element* after = to.find(kind, before->name);
    if (after == nullptr) after = successor;
    if (after == nullptr) {
      editor.erase({list, std::to_string(index)});
    } else {
      edit_table(editor, {list, std::to_string(index++)}, table_of(*before), table_of(*after));
    }
  }
  for (const Document::Element* element : added) {
    const TomlPath path{list, std::to_string(index++)};
    const Table keys = table_of(*element);
    const std::string first = kind == ElementKind::module ? "path" : "name";
    editor.append_table(list);
    if (keys.contains(first)) editor.set(path_to(path, first), write_toml(keys.at(first)));
    edit_table(editor, path, {}, keys);
  }
}

std::string edited(std::string text, const Document& from, const Document& to) {
  for (std::size_t at = 0; (at = text.find(pin_comment, at)) != std::string::npos;) {
    const std::size_t end = at + pin_comment.size();
    const bool ends_line = end == text.size() || text[end] == '\r' || text[end] == '\n';
    if (ends_line) text.erase(at, pin_comment.size());
    if (!ends_line) at = end;
  }
  TomlEditor editor(text);
  edit_list(editor, ElementKind::module, from, to);
  edit_types(editor, from, to);
  edit_list(editor, ElementKind::source, from, to);
  edit_list(editor, ElementKind::sink, from, to);
  for (std::size_t index = 0; index < elements_of(to, ElementKind::module).size(); ++index)
    editor.annotate({"modules", std::to_string(index), "sha256"}, pin_comment);
  return editor.text();
}

}  // namespace

Result<std::string> edit_document(std::string_view text, const Document& wanted, const std::string& name,
                                  const std::filesystem::path& directory) {
  // Some defaults follow other keys, so one pass may turn a default that the text spells out into a
  // difference.
  constexpr int passes_max = 2;
  std::string result(text);
  Result<Document> listed = read_document(result, name, directory);
  if (!listed) return listed.error();
  for (int pass = 0; listed; ++pass) {
    if (std::ranges::is_permutation(listed.value().elements, wanted.elements)) return result;
    if (pass == passes_max) break;
    result = edited(std::move(result), listed.value(), wanted);
    listed = read_document(result, name, directory);
  }
  return error(ErrorCode::failed,
               "{} is unchanged, because editing it would not give the cluster's application: save that to a "
               "new file, and merge the two{}",
               name, listed ? "" : "\n" + listed.error().message);
}

}  // namespace shoal::config
