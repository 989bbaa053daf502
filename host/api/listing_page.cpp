#include "host/api/listing_page.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t query_terms_max = 32;

// It precedes the value in a client's cursor, which would skip entities in any other order.
std::string order_of_cursor(const ListingRequest& request) {
  return request.order.empty() ? "" : (request.is_descending ? '-' : '+') + request.order + '\0';
}

// Without a declaration, only a state can show that a query names a wrong field or value.
Result<void> check_against(std::string_view state, std::string_view field, const Condition* condition) {
  if (find_json(state, field.substr(0, field.find('.'))).empty()) {
    std::string names;
    if (const auto members = json_members(state)) {
      for (const JsonMember& member : members.value()) names.append(" ").append(member.name);
    }
    return error(ErrorCode::invalid_argument, "a state has no field \"{}\": use one of:{}", field, names);
  }
  const ValueKind kind = kind_of_key(value_key(find_json(state, field)));
  const ValueKind given = condition == nullptr ? kind : kind_of_key(condition->key);
  if (kind == given || kind == ValueKind::null || given == ValueKind::null) return success();
  return error(ErrorCode::invalid_argument, "the field \"{}\" is {}: do not compare it with {}", field,
               text_of(kind), text_of(given));
}

}  // namespace

Result<ListingQuery> read_listing_query(ListingRequest request) {
  const auto refuse = [](std::string_view why) {
    return error(ErrorCode::invalid_argument, std::string(why));
  };
  ListingQuery query{std::move(request)};
  const ListingRequest& given = query.request;
  if (given.where.size() + given.fields.size() > query_terms_max)
    return refuse(
        fmt::format("a listing takes at most {} conditions and fields: use fewer", query_terms_max));
  if (given.counts && (given.has_states || !given.fields.empty() || query.is_ordered()))
    return refuse("a count has no states, fields or order: omit them");
  if (given.is_descending && !query.is_ordered()) return refuse("`descending` needs an `order`: add one");
  for (const std::string& text : given.where) {
    SHOAL_TRY(condition, read_condition(text));
    query.conditions.push_back(std::move(condition));
  }
  SHOAL_TRY(from, read_listing_cursor(given.cursor));
  const std::string order = order_of_cursor(given);
  const bool has_same_order = from.value.starts_with(order) && (from.value != order) == query.is_ordered();
  if (!given.cursor.empty() && !has_same_order)
    return refuse("the cursor is from a listing with another order: omit it to start over");
  from.value.erase(0, order.size());
  query.from = std::move(from);
  return query;
}

Result<std::optional<std::string>> ListingQuery::match(std::string_view state) const {
  if (is_unchecked) {
    for (const Condition& one : conditions) SHOAL_TRYV(check_against(state, one.field, &one));
    for (const std::string& field : request.fields) SHOAL_TRYV(check_against(state, field, nullptr));
    if (is_ordered()) SHOAL_TRYV(check_against(state, request.order, nullptr));
  }
  const auto key_of = [&](const std::string& field) {
    const auto kind = declared.find(field);
    return value_key(find_json(state, field), kind == declared.end() ? ValueKind::null : kind->second);
  };
  for (const Condition& condition : conditions) {
    if (!condition.accepts(key_of(condition.field))) return std::nullopt;
  }
  return std::optional(is_ordered() ? sort_key(key_of(request.order)) : std::string());
}

std::string ListingQuery::select(std::string_view state) const {
  std::string object;
  for (auto field = request.fields.begin(); field != request.fields.end(); ++field) {
    if (std::find(request.fields.begin(), field, *field) != field) continue;
    const std::string_view value = find_json(state, *field);
    object.append(object.empty() ? "{" : ",").append(write_json(value_of(*field))).append(":");
    object.append(value.empty() ? "null" : value);
  }
  return object + '}';
}

bool ListingPage::Order::operator()(const ListingCursor& a, const ListingCursor& b) const {
  const auto order = std::tie(a.value, a.shard, a.position) <=> std::tie(b.value, b.shard, b.position);
  return is_descending ? order > 0 : order < 0;
}

ListingPage::ListingPage(const ListingQuery& query)
    : query_(&query), lines_(Order{query.request.is_descending}) {}

bool ListingPage::covers(const ListingCursor& at) const {
  const Order precedes = lines_.key_comp();
  const bool has_start = query_->is_ordered() != query_->from.value.empty();
  return (!has_start || !precedes(at, query_->from)) && (!end_ || precedes(at, *end_));
}

void ListingPage::add(ListingCursor at, Line line) {
  if (query_->request.counts)
    at.position = at.shard == query_->from.shard ? query_->from.position : ListingPosition{};
  if (!covers(at) || (query_->is_ordered() && !ids_.insert(at.position.id).second)) return;
  Line& added = lines_.try_emplace(lines_.end(), std::move(at))->second;
  if (!added.text.empty()) return;
  entities_ += line.entities;
  bytes_ += line.text.size();
  added = {std::move(line.text), added.entities + line.entities, added.errors + line.errors};
  while (!query_->request.counts &&
         (entities_ > query_->request.limit || bytes_ - lines_.rbegin()->second.text.size() >= bytes_max))
    end_at(lines_.rbegin()->first);
}

void ListingPage::end_at(const ListingCursor& at) {
  if (end_ && !lines_.key_comp()(at, *end_)) return;
  end_ = at;
  for (auto line = lines_.lower_bound(*end_); line != lines_.end(); line = lines_.erase(line)) {
    ids_.erase(line->first.position.id);
    entities_ -= line->second.entities;
    bytes_ -= line->second.text.size();
  }
}

void ListingPage::merge(ListingPage other) {
  has_scanned = has_scanned || other.has_scanned;
  if (index.empty()) index = std::move(other.index);
  if (other.end_) end_at(*other.end_);
  for (auto& [at, line] : other.lines_) add(at, std::move(line));
}

// Half of the bytes suffice, so that the last step's lines rarely have to be dropped.
double ListingPage::fill() const {
  if (query_->request.counts) return 0;
  return std::max(static_cast<double>(entities_) / static_cast<double>(query_->request.limit),
                  2 * static_cast<double>(bytes_) / bytes_max);
}

bool ListingPage::is_full_before(const ListingCursor& at) const {
  const Order precedes = lines_.key_comp();
  return (end_ && !precedes(at, *end_)) || (fill() >= 1 && precedes(lines_.rbegin()->first, at));
}

std::string ListingPage::write() const {
  std::string page;
  ListingTrailer trailer{.entities = entities_, .percent = 100, .index = has_scanned ? "" : index};
  for (const auto& [at, line] : lines_) {
    if (!line.text.empty()) page.append(line.text).push_back('\n');
    trailer.errors += line.errors;
  }
  if (end_) {
    constexpr std::uint64_t tag_end = ListingPosition::tag_end;
    const std::uint64_t passed = query_->is_ordered() ? 0 : end_->shard * tag_end + end_->position.tag;
    trailer.percent = static_cast<std::uint32_t>(100 * passed / (end_->shard_count * tag_end));
    ListingCursor next = *end_;
    next.value.insert(0, order_of_cursor(query_->request));
    trailer.next = write_listing_cursor(next);
  }
  return page.append(write_json(value_of(trailer))).append("\n");
}

std::string ListingPage::encode() const {
  std::string text =
      fmt::format("{} {:d} 0 {}\n", end_ ? write_listing_cursor(*end_) : "", has_scanned, index);
  for (const auto& [at, line] : lines_)
    text += fmt::format("{} {} {} {}\n", write_listing_cursor(at), line.entities, line.errors, line.text);
  return text;
}

Result<void> ListingPage::decode(std::string_view text) {
  const auto take = [&text](char separator) {
    const std::string_view word = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), word.size() + 1));
    return word;
  };
  bool is_header = true;
  do {
    auto at = read_listing_cursor(take(' '));
    const auto first = parse_number<std::uint64_t>(take(' '));
    const auto second = parse_number<std::uint64_t>(take(' '));
    if (!at || !first || !second || (at.value().shard_count == 0 && !is_header))
      return error(ErrorCode::failed, "a member's page is malformed: run compatible versions on all hosts");
    if (!std::exchange(is_header, false)) {
      add(std::move(at).value(), {std::string(take('\n')), *first, *second});
      continue;
    }
    if (at.value().shard_count > 0) end_at(at.value());
    has_scanned = *first != 0;
    index = take('\n');
  } while (!text.empty());
  return success();
}

}  // namespace shoal::management
