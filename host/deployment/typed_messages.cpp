#include "host/deployment/typed_messages.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

#include "shoal/abi/base.h"

namespace shoal::deployment {

namespace {

using modules::Shape;
using modules::StoredShapes;

// The kinds of one family have the same form in a message. The result is empty if the form is not known.
std::string_view family_of(const Shape& shape) {
  constexpr std::pair<std::string_view, std::string_view> families[] = {
      {"none", "nothing"},      {"boolean", "a boolean"},    {"integer", "an integer"},
      {"float", "a number"},    {"double", "a number"},      {"string", "a string"},
      {"enum", "a string"},     {"list", "a list"},          {"array", "a list"},
      {"tuple", "a list"},      {"dictionary", "an object"}, {"object", "an object"},
      {"variant", "an object"}, {"optional", "optional"}};
  const auto* found =
      std::ranges::find(families, shape.kind, &std::ranges::range_value_t<decltype(families)>::first);
  return found == std::end(families) ? "" : found->second;
}

// Each function returns the first difference that the decoder would reject or misread, or an empty string.
// Unlike for stored data, ranges do not matter, because a message that exceeds one fails without a loss.
class BodyComparison {
 public:
  BodyComparison(const StoredShapes& writer, const StoredShapes& reader) : writer_(writer), reader_(reader) {}

  std::string of_values(std::uint32_t from, std::uint32_t to, const std::string& path, int depth = 0) {
    if (depth > 128 || seen_.size() > 100'000 || !seen_.emplace(from, to).second) return "";
    const Shape& sent = writer_.shapes[from];
    const Shape& read = reader_.shapes[to];
    if (read.kind == "optional" && sent.kind != "optional" && read.element)
      return of_values(from, *read.element, path, depth + 1);
    if (family_of(sent).empty() || family_of(read).empty()) return "";
    if (family_of(sent) != family_of(read) && !(sent.kind == "integer" && family_of(read) == "a number"))
      return fmt::format("{} is {}, but is read as {}", path, family_of(sent), family_of(read));
    if (sent.unit && read.unit && sent.unit != read.unit) return path + " is read with another unit";
    if (sent.element && read.element) return of_values(*sent.element, *read.element, path, depth + 1);
    return sent.kind == read.kind && sent.kind != "integer" ? of_members(sent, read, path, depth) : "";
  }

 private:
  static bool has(const Shape& shape, const std::string& name) {
    return std::ranges::count(shape.members, name, &Shape::Member::name) +
               std::ranges::count(shape.removed, name) >
           0;
  }

  std::string of_members(const Shape& sent, const Shape& read, const std::string& path, int depth) {
    const bool is_tuple = sent.kind == "tuple";
    if (is_tuple && sent.members.size() != read.members.size()) return path + " is read with another length";
    const Shape::Member* unsent = nullptr;
    for (const Shape::Member& member : read.members) {
      if (sent.kind != "object" || std::ranges::count(sent.members, member.name, &Shape::Member::name) > 0)
        continue;
      if (member.required) return fmt::format("{} lacks the required field '{}'", path, member.name);
      if (!has(sent, member.name)) unsent = &member;
    }
    for (std::size_t index = 0; index < sent.members.size(); ++index) {
      const Shape::Member& member = sent.members[index];
      const auto same = is_tuple ? read.members.begin() + static_cast<std::ptrdiff_t>(index)
                                 : std::ranges::find(read.members, member.name, &Shape::Member::name);
      if (same == read.members.end() && sent.kind != "object")
        return fmt::format("{} may be '{}', which its reader does not know", path, member.name);
      if (same == read.members.end() && unsent != nullptr && !has(read, member.name))
        return fmt::format("{} has the field '{}', but '{}' is read", path, member.name, unsent->name);
      if (same == read.members.end() || !member.shape || !same->shape) continue;
      std::string problem =
          of_values(*member.shape, *same->shape,
                    path + "." + (is_tuple ? std::to_string(index) : member.name), depth + 1);
      if (!problem.empty()) return problem;
    }
    return "";
  }

  const StoredShapes& writer_;
  const StoredShapes& reader_;
  std::set<std::pair<std::uint32_t, std::uint32_t>> seen_;
};

// `sent` has the role "sends" or "expects".
std::string mismatch_of(const StoredShapes::Value& sent, const Correspondent& sender,
                        const Correspondent& receiver) {
  const auto& codecs = receiver.signature->types.at(sent.type).codecs;
  const auto codec = codecs.find(sent.name);
  if (codec == codecs.end()) return "that type has no such message";
  const std::string_view expected = codec->second == SHOAL_CODEC_JSON      ? "json"
                                    : codec->second == SHOAL_CODEC_MSGPACK ? "msgpack"
                                                                           : "raw";
  if (sent.codec != expected)
    return fmt::format("it is encoded as {} and decoded as {}", sent.codec, expected);
  const bool is_reply = sent.role == "expects";
  for (const StoredShapes::Value& own : receiver.declared->values) {
    if (own.type != sent.type || own.name != sent.name || own.role != (is_reply ? "replies" : "receives"))
      continue;
    return is_reply ? BodyComparison(*receiver.declared, *sender.declared)
                          .of_values(own.value, sent.value, "reply")
                    : BodyComparison(*sender.declared, *receiver.declared)
                          .of_values(sent.value, own.value, "body");
  }
  return "";
}

}  // namespace

std::vector<MessageMismatch> message_mismatches(const std::vector<Correspondent>& all) {
  std::vector<MessageMismatch> found;
  for (const Correspondent& sender : all) {
    std::set<std::pair<std::string, const Correspondent*>> noted;
    for (const StoredShapes::Value& sent : sender.declared->values) {
      if (sent.role != "sends" && sent.role != "expects") continue;
      const auto note = [&](const Correspondent* receiver, const std::string& problem) {
        const std::string subject =
            fmt::format("module {} sends message '{}' to type {}", sender.module, sent.name, sent.type);
        if (problem.empty() || !noted.emplace(subject, receiver).second) return;
        const std::string of = receiver != nullptr ? " of module " + receiver->module : "";
        found.push_back({&sender, receiver, sent.type, subject + of + ", but " + problem});
      };
      bool is_provided = false;
      for (const Correspondent& receiver : all) {
        // `compare` judges two generations of one module.
        if (!receiver.signature->types.contains(sent.type) ||
            (receiver.module == sender.module && &receiver != &sender))
          continue;
        is_provided = true;
        note(&receiver, mismatch_of(sent, sender, receiver));
      }
      if (!is_provided) note(nullptr, "no module provides that type");
    }
  }
  return found;
}

}  // namespace shoal::deployment
