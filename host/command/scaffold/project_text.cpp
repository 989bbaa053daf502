#include "host/command/scaffold/project_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "host/command/scaffold/code_names.hpp"
#include "host/command/scaffold/connection.hpp"
#include "host/command/scaffold/message_structs.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t example_line_bytes = 64;

// The name of the module, its CMake target and its entity type.
std::string project_name_of(const std::string& topic) {
  const std::set<std::string> taken{"all",           "clean",    "connect", "depend",  "edit_cache",
                                    "help",          "http",     "install", "package", "preinstall",
                                    "rebuild_cache", "registry", "test"};
  const std::string name = snake_case_name(topic, "topic");
  return taken.contains(name) || name.starts_with("shoal") ? "topic_" + name : name;
}

// Splits a long text into several literals, preferably after a comma.
std::string example_literals(std::string_view json, const Language& language) {
  std::string literals;
  while (!json.empty()) {
    const std::size_t comma = json.find(',', example_line_bytes);
    const std::string line(json.substr(0, comma == std::string_view::npos ? comma : comma + 1));
    const bool is_plain =
        std::ranges::all_of(line, [](char one) { return one >= ' ' && one <= '~' && one != ')'; });
    literals += "\n        ";
    literals += language.is_python() ? python_literal(line)
                : is_plain           ? "R\"(" + line + ")\""
                                     : cpp_literal(line);
    json.remove_prefix(line.size());
  }
  return literals;
}

class ProjectWriter {
 public:
  ProjectWriter(const kafka::TopicSample& sample, const Language& language,
                const std::vector<std::string>& id_fields)
      : sample_(sample), language_(language), id_fields_(id_fields), structs_(language, id_fields) {}

  Result<ProjectText> write(const FormatCalls& formats) && {
    SHOAL_TRY(values, profile_values(sample_, formats));
    if (!values.warning.empty()) project_.warnings.push_back(values.warning);
    project_.summary =
        fmt::format("Sampled {} records of topic {} (partitions: {}, values: {}, ", sample_.records.size(),
                    sample_.topic, sample_.partition_count, values.format.empty() ? "JSON" : values.format);
    text("name") = project_name_of(sample_.topic);
    text("module") = language_.module_path(text("name"));
    text("node") = language_.node_keys;
    text("topic") = sample_.topic;
    text("id") = id_fields_.empty() ? "key" : "message";
    add_messages(values);
    SHOAL_TRYV(id_fields_.empty() ? use_keys(formats) : use_id_fields(values));
    return std::move(project_);
  }

 private:
  std::string& text(const std::string& placeholder) { return project_.placeholders["@" + placeholder + "@"]; }

  void add_format(std::string_view key, const std::string& format) {
    text("source") += fmt::format("{} = \"{}\"\n", key, format);
    if (format == "connect") project_.uses_connect = true;
  }

  void add_messages(ValueProfile& values) {
    const bool has_several = values.shapes.size() > 1;
    // This message also gets the record types that the sample has missed.
    if (has_several) values.shapes.try_emplace("");
    if (!values.format.empty()) add_format("format", values.format);
    NameScope names(language_);
    names.add("get", "_");
    for (const auto& [type, shape] : values.shapes) {
      const std::string name =
          names.add(snake_case_name(type.substr(type.rfind('.') + 1), has_several ? "other" : "record"), "_");
      const std::string key = has_several && !type.empty() ? "messages." + toml_string(type) : "message";
      text("source") += fmt::format("{} = \"{}\"\n", key, name);
      const MessageStructs::Message message = structs_.add(name, shape);
      add_message(name, has_several ? "last_" + name : "last", message);
      if (!id_fields_.empty() && message.id_fields.empty() && !type.empty()) {
        project_.warnings.push_back(
            fmt::format("all records of type {} go to the entity \"unknown\": add an --id-field for them",
                        cpp_literal(type)));
      }
    }
    text("structs") = structs_.code();
    if (const std::size_t count = structs_.omitted_count(); count > 0)
      project_.warnings.push_back(
          fmt::format("omitted fields: {}; the comments in {} say why", count, language_.messages_file));
  }

  void add_message(const std::string& name, const std::string& member,
                   const MessageStructs::Message& message) {
    text("members") += language_.state_member(message.struct_name, member);
    text("fields") += ", " + member;
    text("handlers") += language_.handler(message.struct_name, member, name);
    text("declarations") +=
        fmt::format("\n                 .on<{}, void>(\"{}\", shoal::json)", message.struct_name, name);
    const bool has_id = id_fields_.empty() || !message.id_fields.empty();
    text("checks") +=
        language_.check(name, has_id ? example_id : "unknown", example_literals(message.example, language_));
    found_id_fields_.insert(message.id_fields.begin(), message.id_fields.end());
    for (const std::string& choice : message.id_choices) id_choices_.insert(cpp_literal(choice));
  }

  std::string id_advice() const {
    if (id_choices_.empty()) return "no field can be the id either, so see docs/guide/flows.md";
    return fmt::format("name the field that identifies an entity with --id-field, such as {}",
                       fmt::join(id_choices_, ", "));
  }

  Result<void> use_keys(const FormatCalls& formats) {
    SHOAL_TRY(keys, profile_keys(sample_, formats));
    const std::string problem = fmt::format("{} of {} sampled records have a null or unusable key",
                                            keys.without_id_count, sample_.records.size());
    if (keys.without_id_count * 2 > sample_.records.size())
      return error(ErrorCode::refused, "topic {}: {}: {}", sample_.topic, problem, id_advice());
    if (keys.without_id_count > 0)
      project_.warnings.push_back(problem + ", and will become dead letters; --id-field avoids that");
    if (keys.format != "string") add_format("key_format", keys.format);
    project_.summary += fmt::format("keys: {}).", keys.format);
    return success();
  }

  Result<void> use_id_fields(const ValueProfile& values) {
    for (const std::string& field : id_fields_) {
      if (found_id_fields_.contains(field)) continue;
      return error(ErrorCode::refused, "topic {}: its records have no string or integer field {}: {}",
                   sample_.topic, cpp_literal(field), id_advice());
    }
    if (values.tombstone_count > 0) {
      project_.warnings.push_back(fmt::format(
          "{} sampled tombstones have no id field, and will become dead letters; without --id-field, they "
          "erase their keys' entities",
          values.tombstone_count));
    }
    text("source") += "id = \"message\"\n";
    project_.summary += "keys: ignored).";
    return success();
  }

  const kafka::TopicSample& sample_;
  const Language& language_;
  const std::vector<std::string>& id_fields_;
  MessageStructs structs_;
  std::set<std::string> found_id_fields_;
  std::set<std::string> id_choices_;
  ProjectText project_;
};

}  // namespace

Result<ProjectText> project_text(const kafka::TopicSample& sample, const Language& language,
                                 const std::vector<std::string>& id_fields, const FormatCalls& formats) {
  return ProjectWriter(sample, language, id_fields).write(formats);
}

}  // namespace shoal::command
