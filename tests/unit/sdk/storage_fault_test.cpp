// Goal: a member that would not be saved is found, as is an enum that cannot be listed, and nothing else is.
// Method: structs with each layout that could mislead the search.

#include "shoal/detail/storage_fault.hpp"

#include <gmock/gmock.h>

#include <deque>
#include <mutex>
#include <variant>

namespace storage_fault_test {

using testing::HasSubstr;
using testing::StartsWith;

template <class T>
std::string fault() {
  return shoal::detail::storage_fault(shoal::detail::shape_of<T>());
}

struct Forgetful {
  std::variant<int, std::string> choice;
  std::array<int, 2> pair{};
  bool is_open = false;
  bool forgotten = false;
  SHOAL_FIELDS(Forgetful, choice, pair, is_open)
};
struct Outer {
  std::map<int, std::deque<std::pair<int, std::optional<std::variant<int, Forgetful>>>>> nested;
  SHOAL_FIELDS(Outer, nested)
};
struct Constructed {
  explicit Constructed(int) {}
  std::string forgotten;
  bool is_open = false;
  SHOAL_FIELDS(Constructed, is_open)
};
struct Appended {
  explicit Appended(int) {}
  std::int64_t count = 0;
  std::int32_t pieces = 0;
  std::int32_t forgotten = 0;
  SHOAL_FIELDS(Appended, count, pieces)
};
struct Base {
  std::int64_t count = 0;
  bool is_open = false;
};
struct Heir : Base {
  std::string name;
  SHOAL_FIELDS(Heir, name)
};

TEST(StorageFault, AnUnlistedMemberIsNamedByItsStruct) {
  EXPECT_THAT(fault<Forgetful>(), HasSubstr("add SHOAL_TRANSIENT(Forgetful, MEMBER)"));
  EXPECT_THAT(fault<Outer>(), StartsWith("Forgetful has a member that is not saved"));
  EXPECT_THAT(fault<Constructed>(), StartsWith("Constructed has"));
  EXPECT_THAT(fault<Appended>(), StartsWith("Appended has"));
  EXPECT_THAT(fault<Heir>(), StartsWith("Heir has"));
}

struct Marked {
  std::vector<Marked> children;
  std::optional<std::string> cache;
  char scratch[4] = {};
  std::mutex mutex;
  SHOAL_FIELDS(Marked, children)
  SHOAL_TRANSIENT(Marked, cache, scratch, mutex)
};
struct Padded {
  explicit Padded(int) {}
  bool first = false;
  alignas(64) std::int32_t aligned = 0;
  bool last = false;
  SHOAL_FIELDS(Padded, last, aligned, first)
};
struct Defaulted {
  Defaulted() = default;
  std::int64_t count;
  bool is_open;
  SHOAL_FIELDS(Defaulted, count, is_open)
};
struct Tag {};
struct Derived : Tag, Base {
  bool is_paid = false;
  SHOAL_FIELDS(Derived, count, is_open, is_paid)
};
struct Shifted : Tag {
  Derived first;
  SHOAL_FIELDS(Shifted, first)
};
struct Cached {
  std::string cache;
  SHOAL_TRANSIENT(Cached, cache)
};
struct Caching : Cached {
  std::int64_t count = 0;
  SHOAL_FIELDS(Caching, count)
};
struct Counting : Cached {
  std::int64_t count = 0;
  std::string label;
  SHOAL_TRANSIENT(Counting, label)
};
struct Hiding : Counting {
  int hint = 0;
  SHOAL_FIELDS(Hiding, count)
  SHOAL_TRANSIENT(Hiding, hint)
};
template <int number>
struct Interface {
  virtual ~Interface() = default;
};
struct Implementing : Interface<1>, Interface<2> {
  std::int64_t count = 0;
  SHOAL_FIELDS(Implementing, count)
};
struct Sharing : virtual Tag {
  std::int64_t count = 0;
  SHOAL_FIELDS(Sharing, count)
};
struct Sealed final : Base {
  bool is_paid = false;
  SHOAL_FIELDS(Sealed, count, is_open, is_paid)
};

TEST(StorageFault, PaddingAndBaseClassesAreNoMembers) {
  EXPECT_THAT((std::array{fault<Marked>(), fault<Padded>(), fault<Defaulted>(), fault<Derived>(),
                          fault<Shifted>(), fault<Caching>(), fault<Hiding>(), fault<Implementing>(),
                          fault<Sharing>(), fault<Sealed>()}),
              testing::Each(""));
}

enum Unscoped { red, green };
enum class High { unknown = -1, placed = 100, paid };
enum class Letter : char { space = ' ', a = 'a', lowest = static_cast<char>(-128) };
enum class Flag : bool { off, on };
enum class Id : std::uint64_t {};
enum class Mixed { none, placed = 1'000, paid };
enum class Long { last = 255, beyond };
enum class Declared { ok = 200, not_found = 404 };
SHOAL_ENUM_NUMBERS(Declared, ok, not_found)
enum class DeclaredId : std::uint64_t {};
SHOAL_ENUM_NUMBERS(DeclaredId)

template <class T>
std::string enumerators() {
  std::string text = fault<T>();
  for (const auto& member : shoal::detail::shape_of<T>().members)
    text += std::string(member.name) + "=" + std::to_string(member.number) + " ";
  return text;
}

TEST(StorageFault, AnEnumIsListedOrNamed) {
  EXPECT_EQ(enumerators<Unscoped>(), "red=0 green=1 ");
  EXPECT_EQ(enumerators<High>(), "unknown=-1 placed=100 paid=101 ");
  EXPECT_EQ(enumerators<Letter>(), "lowest=-128 space=32 a=97 ");
  EXPECT_EQ(enumerators<Flag>(), "off=0 on=1 ");
  EXPECT_EQ(enumerators<Declared>(), "ok=200 not_found=404 ");
  EXPECT_EQ(enumerators<DeclaredId>(), "");
  EXPECT_THAT(fault<Id>(), HasSubstr("SHOAL_ENUM_NUMBERS(Id, ...)"));
  EXPECT_THAT((fault<std::map<Mixed, int>>()), HasSubstr("SHOAL_ENUM(Mixed, ...)"));
  EXPECT_THAT(fault<Long>(), StartsWith("the enumerators of Long cannot be listed"));
}

}  // namespace storage_fault_test
