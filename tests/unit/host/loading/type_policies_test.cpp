// Goal: a durability that a type cannot have is refused, with what is wrong. Method: fixtures' types, and a
// name with the same CRC32C.

#include "host/loading/type_policies.hpp"

#include <gmock/gmock.h>

#include "host/modules/registry.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::control {
namespace {

using testing::HasSubstr;

constexpr const char* same_number = "loan-door-lamp-wqyx";

config::EntityType named(const std::string& name, config::Durability durability) {
  config::EntityType type;
  type.name = name;
  type.durability = durability;
  return type;
}

class TypePoliciesTest : public testing::Test {
 protected:
  // Why the type of that module cannot have it.
  std::string refusal(const char* module, const char* type, config::Durability durability) {
    EXPECT_TRUE(registry_.load(tests::test_module(module), {}, {}));
    config::Config config;
    config.types = {named(type, durability)};
    const auto policy = type_policy(config, *registry_.find_type(type));
    return policy ? "" : policy.error().message;
  }

  tests::TestDirectory directory_;
  tests::LogLines lines_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", lines_.function(), "0.1.0"}};
};

TEST_F(TypePoliciesTest, WhoBlocksIsNotDurable) {
  EXPECT_THAT(refusal("script", "blocking", config::Durability::state),
              HasSubstr("turns of this type may block"));
}

TEST_F(TypePoliciesTest, WhoCannotSaveItsStateIsNotDurable) {
  const std::string message = refusal("other", "other", config::Durability::state);
  EXPECT_THAT(message, HasSubstr("cannot save and load its state"));
  EXPECT_THAT(message, HasSubstr(".state(shoal::json)"));
}

TEST_F(TypePoliciesTest, WhoHasNoEventsHasAState) {
  EXPECT_THAT(refusal("durable", "register", config::Durability::events),
              HasSubstr("the type has no events"));
}

TEST_F(TypePoliciesTest, ByDefaultPressurePassivatesOnlyWhatContinuesUnchanged) {
  ASSERT_EQ(refusal("durable", "register", config::Durability::state), "");
  const auto is_shed = [this](const std::function<void(config::Config&, config::EntityType&)>& change) {
    config::Config config;
    change(config, config.types.emplace_back(named("register", config::Durability::state)));
    return type_policy(config, *registry_.find_type("register")).value().is_shed;
  };
  EXPECT_TRUE(is_shed([](auto&, auto&) {}));
  EXPECT_FALSE(is_shed([](auto&, auto& type) { type.on_memory_pressure = "keep"; }));
  EXPECT_FALSE(is_shed([](auto&, auto& type) { type.durability = config::Durability::none; }));
  EXPECT_FALSE(is_shed([](auto&, auto& type) { type.remember_entities = true; }));
  EXPECT_FALSE(is_shed([](auto& config, auto&) { config.journal.state_store = "memory"; }));
}

TEST_F(TypePoliciesTest, RowsNeedAJournalAndNoCopiesOfTheState) {
  shoal_entity_type table{};
  table.size = sizeof table;
  table.name = "shelf";
  table.flags = SHOAL_ENTITY_TYPE_ROWS;
  table.describe =
      table.save = [](void*, const void*, const shoal_writer*) -> shoal_status { return SHOAL_STATUS_OK; };
  table.load = [](void*, void*, std::uint32_t, const shoal_reader*) -> shoal_status {
    return SHOAL_STATUS_OK;
  };
  config::Config config;
  config::EntityType& settings = config.types.emplace_back(named("shelf", config::Durability::none));
  const auto why = [&] {
    const auto policy = type_policy(config, modules::EntityType(nullptr, table, nullptr));
    return policy ? "" : policy.error().message;
  };
  EXPECT_THAT(why(), HasSubstr("set types.shelf.durability"));
  settings.durability = config::Durability::state;
  EXPECT_EQ(why(), "");
  settings.publish = "out";
  EXPECT_THAT(why(), HasSubstr("remove types.shelf.publish"));
  settings.replicated = true;
  EXPECT_THAT(why(), HasSubstr("remove types.shelf.replicated"));
  table.execution = SHOAL_EXECUTION_BLOCKING;
  EXPECT_THAT(why(), HasSubstr("a blocking type cannot have"));
}

TEST_F(TypePoliciesTest, TheRequestWindowHasItsConfiguredSize) {
  ASSERT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
  const auto type = registry_.find_type("account");
  config::Config config;
  EXPECT_EQ(type_policy(config, *type).value().requests.bytes_max, std::uint64_t{256} << 20);
  config.types = {named("account", config::Durability::events)};
  config.types[0].request_window_mib = 8'192;
  EXPECT_EQ(type_policy(config, *type).value().requests.bytes_max, std::uint64_t{8} << 30);
}

TEST_F(TypePoliciesTest, TwoDurableTypesNeedTwoNumbers) {
  ASSERT_TRUE(registry_.load(tests::test_module("durable"), {}, {}));
  const auto type = registry_.find_type("account");
  config::Config config;
  config.types = {named("account", config::Durability::events),
                  named(same_number, config::Durability::state)};
  const auto refused = type_policy(config, *type);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::bad_config);
  EXPECT_THAT(refused.error().message, HasSubstr("account and loan-door-lamp-wqyx have the same number"));
  config.types = {named("account", config::Durability::events), named(same_number, config::Durability::none)};
  EXPECT_TRUE(type_policy(config, *type));
  config.types = {named("account", config::Durability::none), named(same_number, config::Durability::state)};
  EXPECT_TRUE(type_policy(config, *type));
}

}  // namespace
}  // namespace shoal::control
