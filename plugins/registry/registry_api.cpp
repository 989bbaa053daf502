#include "registry_api.hpp"

#include <map>
#include <set>

#include "shoal/detail/printable.hpp"
#include "shoal/json.hpp"

namespace shoal::registry {
namespace {

constexpr std::size_t closure_count_max = 1000;
constexpr std::size_t closure_depth_max = 100;
constexpr std::size_t closure_bytes_max = 16 * 1024 * 1024;
// A subject that is deleted permanently may be created again, and then reuses its version numbers.
constexpr std::chrono::minutes version_lifetime{10};

struct Registration {
  std::uint32_t id = 0;
  SHOAL_FIELDS(Registration, id)
};

struct Compatibility {
  bool is_compatible = false;
  std::optional<std::vector<std::string>> messages;
  SHOAL_FIELDS(Compatibility, is_compatible, messages)
};

template <class Document>
Document parse_response(const RestResponse& response,
                        const std::string& refusal = "the registry refuses it") {
  if (response.kind != RestResponse::Kind::ok) throw SchemaError(refusal + " (" + response.text + ")");
  try {
    return shoal::decode<Document>(json, response.text);
  } catch (const DecodeError& error) {
    throw Retry(std::string("the schema registry's response is invalid: check config.url: ") + error.what());
  }
}

template <class Document>
void validate(const RestResponse& response) {
  static_cast<void>(parse_response<Document>(response));
}

std::string subject_path(const std::string& subject) { return "/subjects/" + path_segment(subject); }

// A reference that names no context is in that of its parent.
SchemaDocument::Reference in_context_of(const SchemaDocument& parent, SchemaDocument::Reference reference) {
  const std::string subject = parent.subject.value_or("");
  if (subject.starts_with(":.") && !reference.subject.starts_with(":."))
    reference.subject.insert(0, subject, 0, subject.find(':', 1) + 1);
  return reference;
}

// Karapace refuses fields that it does not know, and Confluent's registry before 5.5 refuses `schemaType`.
std::string request_body(const SchemaDocument& document) {
  std::map<std::string, std::string> fields{{"schema", document.schema}};
  if (document.type) fields["schemaType"] = *document.type;
  return shoal::encode(json, fields);
}

void require_compatible(const RestResponse& response) {
  if (response.kind == RestResponse::Kind::not_found) return;  // a new subject
  const auto answer = parse_response<Compatibility>(response);
  if (answer.is_compatible) return;
  std::string reason;
  for (const std::string& message : answer.messages.value_or(std::vector<std::string>{}))
    reason.append(reason.empty() ? "" : "; ").append(message);
  throw SchemaError("it is incompatible with an earlier version (" +
                    (reason.empty() ? "the registry gives no details" : detail::printable(reason, 600)) +
                    "): change the schema, or the subject's compatibility level");
}

}  // namespace

struct RegistryApi::Closure {
  std::vector<SchemaReference> references;  // each after its own references
  std::set<std::string> names;
  std::size_t bytes = 0;
};

// The producer may have chosen another subject, and some registries then do not find the id.
SchemaDocument RegistryApi::by_id(SchemaId id, const std::string& subject) {
  const std::string text = id.text();
  const RestResponse response = id.is_guid()
                                    ? client_.send(validate<SchemaDocument>, "/schemas/guids/" + text)
                                    : client_.search(validate<SchemaDocument>, "/schemas/ids/" + text,
                                                     "subject=" + path_segment(subject));
  const std::string cause = text == "0" ? "; the producer may write Apicurio's ids of 8 bytes" : "";
  return parse_response<SchemaDocument>(response, "the schema registry does not know this id" + cause);
}

SchemaDocument RegistryApi::latest(const std::string& subject) {
  return parse_response<SchemaDocument>(
      client_.send(validate<SchemaDocument>, subject_path(subject) + "/versions/latest"),
      "it is missing: register a schema, or give the sink a schema file");
}

RegisteredSchema RegistryApi::compile(const SchemaDocument& document) {
  Closure closure;
  // JSON is converted without its schema.
  if (document.type != "JSON") collect(document, 0, closure);
  return {document, closure.references};
}

// A name is resolved once, as in Confluent's clients. That also ends cycles.
void RegistryApi::collect(const SchemaDocument& document, std::size_t depth, Closure& closure) {
  if (!document.references) return;
  for (const SchemaDocument::Reference& reference : *document.references)
    closure.bytes += sizeof reference + reference.name.size() + reference.subject.size();
  for (const SchemaDocument::Reference& reference : *document.references) {
    if (!closure.names.insert(reference.name).second) continue;
    SchemaDocument inner = referenced(in_context_of(document, reference));
    closure.bytes += inner.schema.size();
    if (closure.names.size() > closure_count_max || depth == closure_depth_max ||
        closure.bytes > closure_bytes_max)
      throw SchemaError("its references exceed 1,000 schemas, 100 levels or 16 MiB");
    collect(inner, depth + 1, closure);
    closure.references.push_back({reference.name, std::move(inner.schema)});
  }
}

SchemaDocument RegistryApi::referenced(const SchemaDocument::Reference& reference) {
  const bool is_latest = reference.version < 0;
  const std::string version = is_latest ? "latest" : std::to_string(reference.version);
  // Old records may need a version that has been soft-deleted.
  const std::string path =
      subject_path(reference.subject) + "/versions/" + version + (is_latest ? "" : "?deleted=true");
  const auto now = std::chrono::steady_clock::now();
  std::unique_lock lock(mutex_);
  if (const CachedVersion* cached = versions_.find(path); cached != nullptr && now < cached->expires_at)
    return parse_response<SchemaDocument>({.text = cached->response});
  lock.unlock();
  const RestResponse response = client_.send(validate<SchemaDocument>, path);
  auto document = parse_response<SchemaDocument>(response, "it refers to the missing version " + version +
                                                               " of subject " +
                                                               detail::printable(reference.subject, 255));
  lock.lock();
  if (!is_latest) versions_.put(path, {response.text, now + version_lifetime}, response.text.size());
  return document;
}

std::optional<SchemaDocument> RegistryApi::find(const std::string& subject, const SchemaDocument& document) {
  const RestResponse response =
      client_.send(validate<SchemaDocument>, subject_path(subject), request_body(document));
  if (response.kind == RestResponse::Kind::not_found) return std::nullopt;
  return parse_response<SchemaDocument>(response);
}

void RegistryApi::check_compatibility(const std::string& subject, const SchemaDocument& document) {
  const std::string versions = "/compatibility" + subject_path(subject) + "/versions";
  const std::string body = request_body(document);
  try {
    require_compatible(client_.send(validate<Compatibility>, versions + "?verbose=true", body));
  } catch (const Retry&) {
    // Only the first endpoint follows transitive compatibility levels, but not every registry has it.
    require_compatible(client_.send(validate<Compatibility>, versions + "/latest?verbose=true", body));
  }
}

std::uint32_t RegistryApi::add(const std::string& subject, const SchemaDocument& document) {
  const RestResponse response =
      client_.send(validate<Registration>, subject_path(subject) + "/versions", request_body(document));
  return parse_response<Registration>(response).id;
}

}  // namespace shoal::registry
