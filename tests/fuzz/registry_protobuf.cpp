// A Protobuf schema and a value, which is converted in both directions.
#include "schema_laws.hpp"

namespace shoal::fuzz {

constexpr std::string_view every_type = R"(
  import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
  import "google/protobuf/wrappers.proto"; import "confluent/type/decimal.proto";
  enum E { A = 0; }
  message M {
    optional google.protobuf.Timestamp t = 1; optional confluent.type.Decimal d = 2;
    optional google.protobuf.Value v = 3; map<sint64, M> k = 4; repeated E e = 5 [packed = true];
    repeated group G = 6 { optional bytes b = 1 [default = "x"]; repeated float f = 2; }
    oneof o { M m = 7; fixed64 n = 8; google.protobuf.StringValue s = 15; }
  })";

void run(std::string_view input) {
  static const auto fallback = registry::compile_protobuf(every_type, {});
  check_schema(input, registry::compile_protobuf, fallback);
}

}  // namespace shoal::fuzz
