// Goal: a sender's struct may differ from its receiver's only as far as the decoder copes. Method: the SDK
// describes pairs of structs, which are compared as a message and as a reply.
#include "host/deployment/typed_messages.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <tuple>
#include <vector>

#include "shoal/detail/stored_shape_writer.hpp"

namespace shoal::deployment {
namespace {
namespace typed {

struct Crate {
  std::string id;
  int weight = 0;
  SHOAL_FIELDS(Crate, id, weight)
};
struct Label {
  std::string id;
  SHOAL_FIELDS(Label, id)
};
struct Renamed {
  std::string id;
  std::optional<int> grams;
  SHOAL_FIELDS(Renamed, id, grams)
};
struct Replaced {
  std::string id;
  std::optional<int> grams;
  SHOAL_FIELDS(Replaced, id, grams)
  SHOAL_REMOVED(Replaced, weight)
};
struct Tree {
  std::vector<Tree> weight;
  SHOAL_FIELDS(Tree, weight)
};
enum class Few { small };
SHOAL_ENUM(Few, small)
enum class More { small, large };
SHOAL_ENUM(More, small, large)

modules::StoredShapes declaring(std::string_view role, const detail::Shape& shape) {
  Buffer out;
  detail::StoredShapeWriter writer(out);
  writer.add_value({"depot", role, "put", "json", 1, &shape});
  writer.finish();
  return modules::read_stored_shapes(out.view()).value();
}

// Returns what follows ", but ", or an empty string.
std::string problem_of(const modules::StoredShapes& sent, const modules::StoredShapes& received) {
  const Signature sender;
  Signature receiver;
  receiver.types["depot"].codecs["put"] = SHOAL_CODEC_JSON;
  const std::vector<Correspondent> all{{"crates", &sender, &sent}, {"depots", &receiver, &received}};
  const std::vector<MessageMismatch> found = message_mismatches(all);
  return found.empty() ? "" : found[0].text.substr(found[0].text.find(", but ") + 6);
}

template <class Written, class Read>
std::string problem() {
  const detail::Shape& written = detail::shape_of<Written>();
  const detail::Shape& read = detail::shape_of<Read>();
  std::string of_body = problem_of(declaring("sends", written), declaring("receives", read));
  EXPECT_EQ(problem_of(declaring("expects", read), declaring("replies", written)),
            of_body.empty() ? "" : "reply" + of_body.substr(4));
  return of_body;
}

TEST(TypedMessages, WhatTheDecoderAcceptsMayDiffer) {
  EXPECT_EQ((problem<Tree, Tree>()), "");
  EXPECT_EQ((problem<Crate, Label>()), "");
  EXPECT_EQ((problem<Label, Renamed>()), "");
  EXPECT_EQ((problem<Crate, Replaced>()), "");
  EXPECT_EQ((problem<Few, More>()), "");
  EXPECT_EQ((problem<More, std::string>()), "");
  EXPECT_EQ((problem<std::int64_t, std::optional<float>>()), "");
  EXPECT_EQ((problem<Crate, Raw>()), "");
  EXPECT_EQ(problem_of(declaring("sends", detail::shape_of<Crate>()), {}), "");
}

TEST(TypedMessages, WhatWouldFailOrBeLostIsNamed) {
  EXPECT_EQ((problem<Label, Crate>()), "body lacks the required field 'weight'");
  EXPECT_EQ((problem<Crate, Renamed>()), "body has the field 'weight', but 'grams' is read");
  EXPECT_EQ((problem<Crate, Tree>()), "body.weight is an integer, but is read as a list");
  EXPECT_EQ((problem<std::vector<double>, std::vector<int>>()),
            "body is a number, but is read as an integer");
  EXPECT_EQ((problem<std::optional<int>, int>()), "body is optional, but is read as an integer");
  EXPECT_EQ((problem<void, Label>()), "body is nothing, but is read as an object");
  EXPECT_EQ((problem<More, Few>()), "body may be 'large', which its reader does not know");
  EXPECT_EQ((problem<std::chrono::seconds, std::chrono::hours>()), "body is read with another unit");
  EXPECT_EQ((problem<std::tuple<int>, std::tuple<int, int>>()), "body is read with another length");
}

}  // namespace typed
}  // namespace
}  // namespace shoal::deployment
