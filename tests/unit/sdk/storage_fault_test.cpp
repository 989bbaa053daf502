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
struct Assorted : Interface<1> {
  explicit Assorted(int& outer) : reference(outer) {}
  std::optional<std::pair<bool, std::int64_t>> pair;
  std::variant<bool, Base, std::string> choice;
  std::map<int, std::deque<int>> lists;
  [[no_unique_address]] Tag tag;
  [[no_unique_address]] Padded padded{0};
  int& reference;
  unsigned flag : 1 = 0;
  const long double ratio = 0;
  Base history[3];
  SHOAL_FIELDS(Assorted, pair, lists, tag, padded)
  SHOAL_TRANSIENT(Assorted, choice, reference, flag, ratio, history)
};
struct Left : virtual Base {};
struct Right : virtual Base, private Interface<2> {};
struct Diamond : Left, Right, virtual Interface<1> {
  bool is_paid = false;
  SHOAL_FIELDS(Diamond, count, is_open, is_paid)
};
class Foreign {
 public:
  virtual ~Foreign() = default;
  virtual int handle() const { return handle_; }

 private:
  int handle_ = 0;
};
SHOAL_TRANSIENT(Foreign)
struct Extending : Foreign {
  std::int64_t count = 0;
  SHOAL_FIELDS(Extending, count)
};
struct Large {
  explicit Large(int) {}
  std::int64_t count = 0;
  std::array<Base, 100'000> cache;
  SHOAL_FIELDS(Large, count)
  SHOAL_TRANSIENT(Large, cache)
};

TEST(StorageFault, PaddingAndBaseClassesAreNoMembers) {
  EXPECT_THAT(
      (std::array{fault<Marked>(), fault<Padded>(), fault<Defaulted>(), fault<Derived>(), fault<Shifted>(),
                  fault<Caching>(), fault<Hiding>(), fault<Implementing>(), fault<Sharing>(), fault<Sealed>(),
                  fault<Assorted>(), fault<Diamond>(), fault<Extending>(), fault<Large>()}),
      testing::Each(""));
}

struct Wedged final {
  explicit Wedged(int) {}
  bool is_open = false;
  bool forgotten = false;
  std::string name;
  SHOAL_FIELDS(Wedged, is_open, name)
};
struct Virtual : Interface<1>, Interface<2> {
  std::int64_t forgotten = 0;
  std::int64_t count = 0;
  SHOAL_FIELDS(Virtual, count)
};
struct BesideCache {
  explicit BesideCache(int) {}
  std::string name;
  bool is_cached = false;
  std::int32_t forgotten = 0;
  SHOAL_FIELDS(BesideCache, name)
  SHOAL_TRANSIENT(BesideCache, is_cached)
};
class Private {
 public:
  bool is_wrong() const { return forgotten_; }

 private:
  bool is_open_ = false;
  bool forgotten_ = false;
  std::int64_t count_ = 0;

 public:
  SHOAL_FIELDS(Private, is_open_, count_)
};
struct BelowCache : Counting {
  bool is_open = false;
  SHOAL_FIELDS(BelowCache, is_open)
};
struct Mixin {
 protected:
  ~Mixin() = default;
};
struct Mixing : Mixin {
  std::int64_t count = 0;
  std::int64_t forgotten = 0;
  SHOAL_FIELDS(Mixing, count)
};

TEST(StorageFault, AMemberIsFoundInPaddingAndBesideHiddenData) {
  EXPECT_THAT(fault<Wedged>(), StartsWith("Wedged has"));
  EXPECT_THAT(fault<Virtual>(), StartsWith("Virtual has"));
  EXPECT_THAT(fault<BesideCache>(), StartsWith("BesideCache has"));
  EXPECT_THAT(fault<Mixing>(), StartsWith("Mixing has"));
#if !defined(__clang__)
  EXPECT_THAT(fault<Private>(), StartsWith("Private has"));
  EXPECT_THAT(fault<BelowCache>(), StartsWith("BelowCache has"));
#endif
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
