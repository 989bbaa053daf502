#include "json_schema.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "codecs/connect_reader.hpp"
#include "codecs/encoder.hpp"
#include "json_rules.hpp"
#include "shoal/detail/json_decoder.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/printable.hpp"

namespace shoal::registry {
namespace {

using codecs::Node;

void write_node(const Node& node, detail::ValueWriter& out) {
  if (node.is_null()) return out.null();
  if (node.kind == Node::Kind::boolean) return out.boolean(node.number != 0);
  if (node.kind == Node::Kind::negative) return out.integer(static_cast<std::int64_t>(node.number));
  if (node.kind == Node::Kind::natural) return out.natural(node.number);
  if (node.kind == Node::Kind::real) return out.real(node.real);
  if (node.is_text()) return out.text(node.text);
  const bool is_object = node.kind == Node::Kind::object;
  is_object ? out.begin_object(node.child_count) : out.begin_array(node.child_count);
  for (const Node& child : node) {
    if (is_object) out.entry(child.key);
    write_node(child, out);
  }
  is_object ? out.end_object() : out.end_array();
}

// Returns the text without a byte order mark. An error names the top-level field.
std::string_view checked_json(std::string_view text, std::string& field) {
  field.clear();
  try {
    detail::JsonParser in(text);
    if (detail::JsonParser(text).next().kind == Node::Kind::object) {
      in.next();
      in.enter();
      for (std::uint64_t index = 0; in.has_member(0, index); ++index) {
        field = in.key();
        in.skip();
      }
      field.clear();
    } else {
      in.skip();
    }
    in.finish();
  } catch (const DecodeError& error) {
    throw DecodeError((field.empty() ? "" : "field '" + detail::printable(field, 128) + "': ") +
                      error.what());
  }
  return text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
}

class JsonEncoder : codecs::Encoder {
 public:
  JsonEncoder(const Payload& payload, Workspace& workspace, Buffer& out) : Encoder(payload, workspace, out) {}

  void write_all(const JsonRule& rule) {
    if (!write(&rule, root_)) throw_failure();
    check_size();
  }

 private:
  static constexpr unsigned open_branches_max = 256;

  bool write(const JsonRule* rule, const Node& value) {
    // Branches may be cyclic, or take exponential time. Beyond these limits, the rest is not checked.
    if (--steps_left_ < 0 || open_branches_ == open_branches_max || rule == nullptr) rule = &any_;
    if (!check(*rule, value)) return false;
    if (!rule->branches.empty()) {
      const std::size_t start = out_.size();
      if (!write_branch(*rule, value)) return false;
      if (!rule->describes_children()) return true;
      truncate(start);
    }
    if (value.kind == Node::Kind::object) return write_object(*rule, value);
    if (value.kind == Node::Kind::array) return write_array(*rule, value);
    if (value.kind == Node::Kind::real && !std::isfinite(value.real))
      return reject("JSON cannot represent NaN or infinity");
    if (value.kind >= Node::Kind::text && !read_text(value)) return false;
    detail::JsonWriter writer(out_, detail::Unwritable::refuse);
    write_node(value, writer);
    return true;
  }

  bool check(const JsonRule& rule, const Node& value) {
    if (rule.types == 0) return reject("the schema has no such field");
    if (!rule.allows_type_of(value)) return reject("the schema expects another type", &value);
    if (rule.symbols && value.is_text() && !rule.symbols->contains(value.text))
      return reject("the schema's enum has no such string");
    for (const std::string_view& name : rule.required) {
      if (value.kind == Node::Kind::object && value.find(name) == nullptr)
        return within({&name, 0}, [&] { return reject("the schema requires this field"); });
    }
    return true;
  }

  bool write_branch(const JsonRule& rule, const Node& value) {
    const std::size_t start = out_.size();
    ++open_branches_;
    const bool fits = std::ranges::any_of(rule.branches, [&](const JsonRule* branch) {
      truncate(start);
      return write(branch, value);
    });
    --open_branches_;
    if (fits) forget_failure();
    return fits;
  }

  bool write_object(const JsonRule& rule, const Node& object) {
    out_.append('{');
    const std::size_t first = out_.size();
    for (const Node& member : object) {
      const std::size_t start = out_.size();
      if (start != first) out_.append(',');
      detail::JsonWriter(out_, detail::Unwritable::refuse).entry(member.key);
      if (within({&member.key, 0}, [&] { return write(rule.rule_of(member.key), member); })) continue;
      // The SDK writes an empty std::optional as null, whereas most schemas expect it to be absent.
      if (!member.is_null() || rule.required.contains(member.key)) return false;
      forget_failure();
      truncate(start);
    }
    out_.append('}');
    return true;
  }

  bool write_array(const JsonRule& rule, const Node& array) {
    out_.append('[');
    const std::size_t first = out_.size();
    const bool fits = each_child(array, [&](const Node& element) {
      if (out_.size() != first) out_.append(',');
      return write(rule.items, element);
    });
    out_.append(']');
    return fits;
  }

  const JsonRule any_{};
  std::int64_t steps_left_ = 10'000 + std::int64_t{100} * root_.descendant_count;
  unsigned open_branches_ = 0;
};

class JsonSchema final : public Schema {
 public:
  explicit JsonSchema(std::string_view text) : text_(text) {
    if (const Node* title = root_.find("title")) title_ = title->text;
  }

  std::string_view decode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    if (payload.bytes.size() > codecs::converted_bytes_max) throw DecodeError(codecs::too_large);
    const std::string_view text = checked_json(payload.bytes, workspace.text);
    if (payload.codec == SHOAL_CODEC_JSON) {
      out.append(text);
    } else {
      detail::JsonParser in(text);
      codecs::read_json_value(in, nullptr, payload.codec, workspace, out);
    }
    return title_;
  }

  std::string_view describe(const Payload&, Buffer& out) const override {
    out.append(text_);
    return title_;
  }

  void encode(const Payload& payload, Workspace& workspace, Buffer& out) const override {
    JsonEncoder(payload, workspace, out).write_all(rules_.root());
  }

 private:
  const std::string text_;
  codecs::Document document_;
  const Node& root_ =
      document_.parse(text_, {.depth_max = 256, .node_count_max = codecs::schema_node_count_max});
  const JsonRules rules_{root_};
  std::string_view title_;
};

}  // namespace

std::shared_ptr<const Schema> compile_json_schema(std::string_view text) {
  try {
    return std::make_shared<JsonSchema>(text);
  } catch (const DecodeError& error) {
    throw SchemaError(std::string("the schema is not valid JSON: ") + error.what());
  }
}

}  // namespace shoal::registry
