// Goal: a turn fails exactly if it has changed an event-sourced state outside `apply`, and a behaviour
// without members saves its state whatever its codecs are. Method: the testkit runs one handler for each way.

#include <gmock/gmock.h>

#include <unordered_set>
#include <variant>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/testkit.hpp"

namespace state_guard_test {

using namespace std::chrono_literals;
using shoal::testkit::Kit;
using testing::HasSubstr;

struct Noted {
  std::uint32_t bytes = 0;
  SHOAL_FIELDS(Noted, bytes)
};

struct Book {
  std::int64_t count = 0;
  std::string text = "more than eight bytes";
  std::map<int, std::vector<std::optional<std::variant<int, Noted>>>> nested{{1, {Noted{}}}};
  std::unordered_set<int> seen{1, 2, 14, 27};
  int hint = 0;
  SHOAL_FIELDS(Book, count, text, nested, seen)
  SHOAL_TRANSIENT(Book, hint)

  void on(shoal::Context& ctx, const shoal::Raw& message) {
    const std::string_view how = message.data;
    if (how == "before") ++count;
    ctx.persist(Noted{how == "grow" ? 10'000U : 0U});
    if (how == "after" || how == "erase") ++count;
    if (how == "erase") ctx.erase();
    if (how == "text") text.back() = '!';
    if (how == "nested") ++std::get<Noted>(nested.at(1).at(0).value()).bytes;
    if (how == "insert") seen.insert(3);
    if (how == "rehash") seen.rehash(1'000);
    if (how == "transient") ++hint;
    if (how == "timer") ctx.set_timer("soon", 1ms);
  }
  template <class Message>
  void on(shoal::Context&, const Message&) const {}
  void on_timer(shoal::Context&, const shoal::Timer&) { ++count; }
  void apply(const Noted& noted) {
    ++count;
    text.append(noted.bytes, 'x');
  }
};

struct Relay {
  void on(shoal::Context&, const auto&) const {}
};
struct Starter : Relay {
  explicit Starter(shoal::Context&) {}
};

constexpr auto definition = shoal::detail::define_module(
    "guarded", "1",
    shoal::entity<Book>("book")
        .on<shoal::Raw>("do", shoal::raw)
        .on<Noted>("look", shoal::json)
        .event<Noted>("noted", shoal::json)
        .state(shoal::json),
    shoal::entity<Relay>("raw").on<shoal::Raw>("do", shoal::raw),
    shoal::entity<Relay>("mixed").on<Noted>("note", shoal::json).on<shoal::Raw>("do", shoal::raw),
    shoal::entity<Starter>("starter").on<shoal::Raw>("do", shoal::raw));
const shoal_module& guarded = shoal::detail::ModuleFunctions<definition>::table;

TEST(StateGuard, AChangeOutsideApplyFailsTheTurn) {
  Kit kit("book", {.module = &guarded});
  for (const char* how : {"before", "after", "text", "nested", "insert"})
    EXPECT_THAT(kit.tell("a", "do", how).error, HasSubstr("outside `apply`")) << how;
  EXPECT_TRUE(kit.events("a").empty());
  ASSERT_EQ(kit.tell("a", "do", "timer").error, "");
  EXPECT_THAT(kit.advance(1ms).at(0).error, HasSubstr("outside `apply`"));
}

TEST(StateGuard, OtherChangesSucceed) {
  Kit kit("book", {.module = &guarded});
  for (const char* how : {"", "rehash", "transient", "erase"})
    EXPECT_EQ(kit.tell("a", "do", how).error, "") << how;
}

TEST(StateGuard, OnlyAHandlerThatIsNotConstComparesALargeState) {
  Kit kit("book", {.module = &guarded});
  kit.tell("a", "do", "grow");
  kit.tell("a", "look", R"({"bytes":0})");
  EXPECT_TRUE(kit.log().empty());
  kit.tell("a", "do", "");
  kit.tell("a", "do", "");
  ASSERT_EQ(kit.log().size(), 1U);
  EXPECT_THAT(kit.log().at(0).text, HasSubstr("declare its handlers const"));
}

TEST(EmptyState, NeedsNoDeclaration) {
  for (const char* type : {"raw", "mixed", "starter"}) {
    Kit kit(type, {.module = &guarded});
    kit.tell("a", "do", "");
    EXPECT_EQ(kit.save("a"), "{}") << type;
    EXPECT_EQ(kit.reload("a"), shoal::Status::ok) << type;
    EXPECT_EQ(kit.load("a", 1, R"({"count":1})"), shoal::Status::undecodable) << type;
  }
}

}  // namespace state_guard_test
