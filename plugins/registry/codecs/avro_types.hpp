#pragma once
// The types of an Avro schema (specification 1.12), and the conversions that interpret them.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "encoder.hpp"
#include "output.hpp"
#include "schema.hpp"

namespace shoal::registry::codecs {

// A writer tries the branches of a union in this order, which puts lossless choices first.
enum class AvroKind : std::uint8_t {
  null,
  boolean,
  int32,
  int64,
  enumeration,
  string,
  real64,
  real32,
  timestamp,
  local_timestamp,
  date,
  time_of_day,
  elapsed,     // a length of time in ticks
  zoned_date,  // a string
  decimal,
  big_decimal,
  variable_decimal,  // a record with the fields `scale` and `value`
  uuid,
  bytes,
  duration,
  array,
  record,
  map,
  choice,  // a union
};

struct AvroType;

struct AvroField {
  FieldName name;
  const AvroType* type;
  const Node* default_value;  // may be null, and is only checked when it is used
};

struct AvroType {
  AvroKind kind = AvroKind::null;
  std::vector<const AvroType*> branches{};
  std::vector<std::uint32_t> branch_order{};  // indexes of `branches`, sorted by kind
  std::vector<AvroField> fields{};
  const AvroType* element = nullptr;  // of an array or a map
  const AvroType* key = nullptr;      // of a map of Kafka Connect
  std::vector<std::string_view> symbols{};
  NameIndex index{};                    // of `fields` or `symbols`
  std::optional<std::uint32_t> size{};  // if the underlying type is `fixed`
  detail::TickLength tick{};
  bool is_time_text = false;  // a string that holds an ISO 8601 timestamp
  std::int32_t scale = 0;
  std::uint32_t precision = 0;
  std::string name{};  // the full name, or that of the underlying type, such as "long"

  // Confluent's serializers write a schema that is only `bytes` without the size.
  bool omits_size_as_root() const { return name == "bytes"; }
  bool counts_span() const { return kind == AvroKind::time_of_day || kind == AvroKind::elapsed; }
  // Requires: the type is from a ConnectSchema.
  const AvroType& without_null() const { return kind == AvroKind::choice ? *branches.back() : *this; }
  bool has_compound_keys() const { return key != nullptr && key->without_null().kind >= AvroKind::array; }
};

inline constexpr std::string_view avro_duration_parts[] = {"months", "days", "milliseconds"};

// Returns a member of a schema. Throws SchemaError if it is missing, or of another kind.
const Node& attribute(const Node& schema, const char* name, std::optional<Node::Kind> kind = {});
// Returns nullopt unless the member is an integer from 0 to INT32_MAX.
std::optional<std::uint32_t> count_attribute(const Node& schema, std::string_view name);

// Owns the types of a schema and its references.
class AvroTypes {
 public:
  enum class Part : std::uint8_t { value, key };  // see Payload::is_key

  explicit AvroTypes(Part part) : part_(part) {}

  // Parses a schema, which may use the named types of earlier ones. Throws SchemaError.
  const AvroType& add(std::string_view text);

 private:
  struct Source {
    std::string text;
    Document document;
  };

  const AvroType& parse(const Node& schema, std::string_view space);
  const AvroType& parse_union(const Node& schema, std::string_view space);
  void parse_fields(const Node& schema, AvroType& record);
  void apply_logical_types(const Node& schema, AvroType& type) const;
  AvroType& declare(const Node& schema, std::string_view space);
  const AvroType& resolve(std::string_view name, std::string_view space) const;

  Part part_;
  std::size_t node_count_ = 0;  // of all sources
  std::deque<Source> sources_;
  std::deque<AvroType> types_;
  std::map<std::string, const AvroType*, std::less<>> named_;
};

// Consumes the index of a union's branch, and returns the branch. Returns any other type as it is.
[[gnu::always_inline]] inline const AvroType& read_branch(const AvroType& type, WireCursor& in) {
  if (type.kind != AvroKind::choice) return type;
  const auto index = static_cast<std::uint64_t>(in.zigzag());
  if (index >= type.branches.size()) in.fail("the union has no such branch");
  return *type.branches[index];
}

// These implement Schema::decode, Schema::describe and Schema::encode.
std::string_view read_avro(const AvroType& type, const Payload& payload, Workspace& workspace, Buffer& out);
void describe_avro(const AvroType& type, Buffer& out);
void write_avro(const AvroType& type, const Payload& payload, Workspace& workspace, Buffer& out);

}  // namespace shoal::registry::codecs
