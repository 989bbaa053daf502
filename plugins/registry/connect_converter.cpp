#include "connect_converter.hpp"

#include "codecs/connect_reader.hpp"

namespace shoal::registry {

std::string_view ConnectConverter::decode(const Payload& record, Workspace& workspace, Buffer& out) {
  return read_envelope(record.bytes, [&](detail::JsonParser& in) {
    codecs::read_json_value(in, schema_ == nullptr ? nullptr : &schema_->root(), record.codec, workspace,
                            out);
  });
}

std::string_view ConnectConverter::describe(const Payload& record, Buffer& out) {
  return read_envelope(record.bytes, [&](detail::JsonParser& in) {
    in.skip();
    schema_ == nullptr ? out.append("{}") : codecs::describe_avro(schema_->root().without_null(), out);
  });
}

template <class ReadPayload>
std::string_view ConnectConverter::read_envelope(std::string_view bytes, ReadPayload read_payload) {
  const auto require_envelope = [](bool is_envelope) {
    if (is_envelope) return;
    throw DecodeError(
        R"(expected an object with only "schema" and "payload": if the converter has schemas.enable=false, )"
        R"(remove the source's format, and set key_format = "json")");
  };
  detail::JsonParser in(bytes);
  require_envelope(in.next().kind == detail::Token::Kind::object && in.has_member(0, 0));
  const auto take_key = [&](std::string_view name) {
    require_envelope(in.has_member(0, 1) && in.key() == name);
  };
  const std::string_view first = in.key();
  if (first == "schema") {
    read_schema(in, bytes.data() + bytes.size());
    take_key("payload");
    read_payload(in);
  } else {  // the producer sorts its keys
    require_envelope(first == "payload");
    const char* const payload = in.position();
    in.skip();
    take_key("schema");
    read_schema(in, bytes.data() + bytes.size());
    const char* const after = in.position();
    in.rewind(payload);
    read_payload(in);
    in.rewind(after);
  }
  require_envelope(!in.has_member(0, 2));
  in.finish();
  return schema_ == nullptr ? "" : schema_->name();
}

// Most of a record is its schema, which is usually that of the last record. One comparison then skips it.
void ConnectConverter::read_schema(detail::JsonParser& in, const char* end) {
  const std::string_view rest(detail::JsonGrammar(end).space(in.position()), end);
  if (schema_ != nullptr && rest.starts_with(schema_->text()))
    return in.rewind(rest.data() + schema_->text().size());
  const std::string_view text = in.skip();
  schema_ = nullptr;
  if (text == "null") return;
  if (const auto* known = schemas_.find(text)) {
    schema_ = known->get();
    return;
  }
  try {
    auto compiled = std::make_unique<const codecs::ConnectSchema>(text);
    const std::size_t bytes = compiled->bytes();
    schema_ = schemas_.put(text, std::move(compiled), bytes).get();
  } catch (const SchemaError& error) {
    throw DecodeError(std::string("the record's schema is invalid: ") + error.what());
  }
}

}  // namespace shoal::registry
