#include "protobuf_files.hpp"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>

#include "base64.hpp"
#include "protobuf_built_in.hpp"

namespace shoal::registry::codecs {
namespace {

constexpr unsigned proto_depth_max = 100;  // of braces, and of imports

struct FirstProtoError final : pb::io::ErrorCollector, pb::DescriptorPool::ErrorCollector {
  void AddError(int line, int, const std::string& message) override {
    if (text.empty()) text = "line " + std::to_string(line + 1) + ": " + message;
  }
  void AddError(const std::string&, const std::string& element, const pb::Message*, ErrorLocation,
                const std::string& message) override {
    if (text.empty()) text = element + ": " + message;
  }

  std::string text;
};

struct ProtoTokens {
  explicit ProtoTokens(std::string_view text)
      : stream(text.data(), static_cast<int>(text.size())), tokenizer(&stream, &error) {}

  FirstProtoError error;
  pb::io::ArrayInputStream stream;
  pb::io::Tokenizer tokenizer;
};

// libprotobuf's parser recurses without a limit, and asserts that its tokens are well-formed.
void check_tokens(const std::string& name, std::string_view text) {
  ProtoTokens tokens(text);
  for (unsigned depth = 0; tokens.tokenizer.Next();) {
    const std::string& token = tokens.tokenizer.current().text;
    if (token == "}" && depth > 0) --depth;
    if (token == "{" && ++depth > proto_depth_max)
      throw SchemaError(name + ": braces nest deeper than 100 levels");
  }
  if (!tokens.error.text.empty()) throw SchemaError(name + ": " + tokens.error.text);
}

using ProtoFields = pb::RepeatedPtrField<pb::FieldDescriptorProto>;

void add_groups(const std::string& scope, const ProtoFields& fields, std::set<std::string>& implied) {
  for (const pb::FieldDescriptorProto& field : fields) {
    if (field.type() == pb::FieldDescriptorProto::TYPE_GROUP) implied.insert(scope + field.type_name());
  }
}

// Only the parser sets `map_entry`. If the text has that option, it is still uninterpreted.
void add_implied(const std::string& scope, const pb::DescriptorProto& type, std::set<std::string>& implied) {
  const std::string name = scope + type.name();
  if (type.options().map_entry()) implied.insert(name);
  add_groups(name + '.', type.field(), implied);
  add_groups(name + '.', type.extension(), implied);
  for (const pb::DescriptorProto& nested : type.nested_type()) add_implied(name + '.', nested, implied);
}

// Adds the full names of the types that the text does not declare as messages to `implied`.
pb::FileDescriptorProto parse_proto(const std::string& name, std::string_view text,
                                    std::set<std::string>& implied) {
  pb::FileDescriptorProto file;
  if (std::string bytes; parse_base64(text.substr(0, text.find_last_not_of(" \r\n") + 1), bytes)) {
    if (!file.ParseFromString(bytes)) throw SchemaError(name + ": the base64 text is not a file descriptor");
  } else {
    check_tokens(name, text);
    ProtoTokens tokens(text);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&tokens.error);
    tokens.tokenizer.Next();
    if (tokens.tokenizer.current().text == "edition") {
      file.set_syntax("editions");
    } else if (!parser.Parse(&tokens.tokenizer, &file)) {
      throw SchemaError(name + ": " + tokens.error.text);
    }
    const std::string scope = file.package().empty() ? "" : file.package() + '.';
    add_groups(scope, file.extension(), implied);
    for (const pb::DescriptorProto& type : file.message_type()) add_implied(scope, type, implied);
  }
  if (file.syntax() == "editions")
    throw SchemaError(name + ": Protobuf editions are not supported; use the syntax proto2 or proto3");
  file.set_name(name);
  return file;
}

// Removes the options that the parser has found, except for the standard option `name`. A descriptor has
// only interpreted options, which need no imports.
template <class Options>
void retain_only(std::string_view name, Options& options) {
  auto& parsed = *options.mutable_uninterpreted_option();
  const auto is_other = [&](const pb::UninterpretedOption& option) {
    return option.name_size() != 1 || option.name(0).is_extension() || option.name(0).name_part() != name;
  };
  parsed.erase(std::remove_if(parsed.begin(), parsed.end(), is_other), parsed.end());
}

void strip(pb::EnumDescriptorProto& type) {
  type.clear_options();
  type.mutable_options()->set_allow_alias(true);
  for (pb::EnumValueDescriptorProto& value : *type.mutable_value()) value.clear_options();
}

void strip(pb::DescriptorProto& type) {
  retain_only("map_entry", *type.mutable_options());
  type.clear_extension();
  type.clear_extension_range();
  for (pb::FieldDescriptorProto& field : *type.mutable_field()) {
    retain_only("packed", *field.mutable_options());
    field.clear_proto3_optional();  // such a field is also the only member of a oneof
  }
  for (pb::OneofDescriptorProto& oneof : *type.mutable_oneof_decl()) oneof.clear_options();
  for (pb::EnumDescriptorProto& nested : *type.mutable_enum_type()) strip(nested);
  for (pb::DescriptorProto& nested : *type.mutable_nested_type()) strip(nested);
}

void strip(pb::FileDescriptorProto& file) {
  file.clear_syntax();
  file.clear_options();
  file.clear_service();
  file.clear_extension();
  file.clear_weak_dependency();
  file.clear_source_code_info();
  for (pb::EnumDescriptorProto& type : *file.mutable_enum_type()) strip(type);
  for (pb::DescriptorProto& type : *file.mutable_message_type()) strip(type);
}

}  // namespace

ProtoFiles::ProtoFiles(std::string_view text, std::span<const SchemaReference> references)
    : references_(references) {
  const pb::LogSilencer silencer;  // the library would write its warnings to stderr
  try {
    root_ = link(parse_proto("the schema", text, implied_), 0);
  } catch (const pb::FatalException& error) {
    throw SchemaError(error.message());
  }
}

const pb::FileDescriptor& ProtoFiles::root() const {
  const bool is_wrapper = root_->message_type_count() == 0 && root_->public_dependency_count() == 1;
  return is_wrapper ? *root_->public_dependency(0) : *root_;
}

const pb::FileDescriptor* ProtoFiles::link(pb::FileDescriptorProto file, unsigned depth) {
  if (depth > proto_depth_max) throw SchemaError(file.name() + ": imports are cyclic, or nest too deeply");
  for (const std::string& name : file.dependency()) load(name, depth + 1);
  const bool was_proto3 = file.syntax() == "proto3";
  strip(file);
  FirstProtoError error;
  const pb::FileDescriptor* const linked = pool_.BuildFileCollectingErrors(file, &error);
  if (linked == nullptr) {
    throw SchemaError(file.name() + ": " + error.text +
                      (missing_.empty() ? "" : " These imports have no reference:" + missing_));
  }
  if (was_proto3) proto3_.insert(linked);
  return linked;
}

void ProtoFiles::load(const std::string& name, unsigned depth) {
  if (pool_.FindFileByName(name) != nullptr) return;
  const auto reference = std::ranges::find(references_, name, &SchemaReference::name);
  const auto* const built_in = std::ranges::find(built_in_files, name, &BuiltInFile::name);
  const pb::FileDescriptor* const well_known =
      name.starts_with("google/protobuf/") ? pb::DescriptorPool::generated_pool()->FindFileByName(name)
                                           : nullptr;
  pb::FileDescriptorProto file;
  if (well_known != nullptr) {
    well_known->CopyTo(&file);
  } else if (reference != references_.end()) {
    file = parse_proto(name, reference->text, implied_);
  } else if (built_in != std::end(built_in_files)) {
    file = parse_proto(name, "syntax = 'proto3';" + std::string(built_in->declarations), implied_);
    file.set_package(name.substr(0, name.rfind('/')));
    std::ranges::replace(*file.mutable_package(), '/', '.');
  } else {
    file.set_name(name);
    if (name != "confluent/meta.proto") missing_.append(" ").append(name);
  }
  link(std::move(file), depth);
}

}  // namespace shoal::registry::codecs
