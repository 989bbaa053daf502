// Goal: a module's schemas become an OpenAPI document, and invalid or excessive ones are refused. Method:
// generates documents from hand-written schemas. tests/process/openapi uses real modules.
#include "host/http/call_openapi.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace shoal::management {
namespace {

Result<std::string> document_with(const std::string& schemas) {
  return call_openapi_document({"shop", "1.0", {{"cart", {{"add", SHOAL_CODEC_JSON}}}}, schemas});
}

std::string schemas_with(const std::string& body, const std::string& definitions = "{}") {
  return R"({"types": {"cart": {"add": {"body": )" + body + R"(}}}, "$defs": )" + definitions + "}";
}

TEST(CallOpenApi, AnOperationIsTheCallEndpointForOneMessage) {
  const auto document = nlohmann::json::parse(document_with("").value());
  EXPECT_EQ(document.at("info"), nlohmann::json({{"title", "shop"}, {"version", "1.0"}}));
  const auto& item = document.at("paths").at("/v1/call/cart/{id}/add");
  ASSERT_EQ(item.at("parameters").size(), 1U);
  EXPECT_EQ(item.at("parameters").at(0).at("name"), "id");
  const auto& operation = item.at("post");
  EXPECT_EQ(operation.at("operationId"), "cart.add");
  EXPECT_EQ(operation.at("x-right"), "call:cart/add");
  EXPECT_EQ(operation.at("parameters").at(0).at("name"), "timeout_ms");
  EXPECT_EQ(operation.at("parameters").at(1).at("name"), "Idempotency-Key");
  EXPECT_TRUE(operation.at("security").at(0).contains("token"));
  EXPECT_EQ(document.at("components").at("securitySchemes").at("token").at("scheme"), "bearer");
  for (const int status : {200, 204, 400, 401, 403, 404, 409, 410, 413, 415, 422, 500, 503, 504})
    EXPECT_TRUE(operation.at("responses").contains(std::to_string(status))) << status;
}

TEST(CallOpenApi, DefinitionsInUseBecomeComponentsAndKeepTheOrderOfTheirFields) {
  const std::string schemas = schemas_with(R"({"$ref": "#/$defs/Problem"})", R"({
      "Problem": {"properties": {"z": {"$ref": "#/$defs/Problem"},
                                 "$ref": {"$ref": "#/$defs/ModuleProblem"}}},
      "ModuleProblem": {}, "Unused": {"$ref": "nowhere"}})");
  const auto document = nlohmann::ordered_json::parse(document_with(schemas).value());
  const auto& components = document.at("components").at("schemas");
  EXPECT_EQ(components.size(), 3U);
  EXPECT_TRUE(components.at("Problem").at("properties").contains("code"));
  EXPECT_EQ(components.at("ModuleProblem_").at("properties").dump(),
            R"({"z":{"$ref":"#/components/schemas/ModuleProblem_"},)"
            R"("$ref":{"$ref":"#/components/schemas/ModuleProblem"}})");
}

TEST(CallOpenApi, InvalidSchemasAreRefusedWithTheReason) {
  std::string many_values = R"({"enum": [0)";
  for (int count = 0; count < 100'000; ++count) many_values += ",0";
  const std::pair<std::string, std::string> cases[] = {
      {"{", "not JSON: unexpected end of input (at byte 1 of 1)"},
      {"[]", "is not an object"},
      {R"({"types": {"cart": {"add": 1}}})", R"("add" is not an object)"},
      {schemas_with("1"), R"("body" is not a schema)"},
      {schemas_with(R"({"type": 1, "type": 2})"), "appears twice"},
      {schemas_with(R"({"$ref": "#/$defs/A"})", R"({"A": []})"), R"("A" is not a schema)"},
      {schemas_with(R"({"$ref": "#/$defs/A"})"), R"(the reference "#/$defs/A")"},
      {schemas_with(R"({"$ref": "#/$defs/a/b"})", R"({"a/b": {}})"), R"(the reference "#/$defs/a/b")"},
      {schemas_with(R"({"$ref": "https://example.com/a"})"), R"(the reference "https://example.com/a")"},
      {schemas_with(R"({"enum": )" + std::string(60, '[') + std::string(60, ']') + "}"), "deeper than 64"},
      {schemas_with(many_values + "]}"), "more than 100000 values"},
      {"{}" + std::string(1024 * 1024, ' '), "exceed 1 MiB"}};
  for (const auto& [schemas, reason] : cases) {
    const Result<std::string> document = document_with(schemas);
    ASSERT_FALSE(document) << reason;
    EXPECT_EQ(document.error().code, ErrorCode::failed);
    EXPECT_THAT(document.error().message,
                testing::AllOf(testing::StartsWith("the schemas of shop"), testing::HasSubstr(reason)));
  }
}

}  // namespace
}  // namespace shoal::management
