#pragma once
// Referenced is the right side of a foreign-key join (shoal/foreign_key_join.hpp): a value that is sent to
// each entity whose foreign key is this entity's id. A type has at most one, for any number of joins.
//
//   struct Customer {
//     shoal::Referenced<Profile> profile{"profile"};
//     SHOAL_FIELDS(Customer, profile)
//
//     void on(shoal::Context& ctx, const Profile& changed) { profile.put(ctx, changed); }
//     void on(shoal::Context& ctx, shoal::Tombstone) { profile.erase(ctx); }
//     void on(shoal::Context& ctx, const shoal::JoinRequest& request) { profile.receive(ctx, request); }
//   };
//
// Declare the last message as `.on<shoal::JoinRequest>("join-request", codec)`. For a type that has nothing
// else, use shoal::referenced_table.
//
// Each subscriber is a row, so call `ctx.erase()` only if `empty(ctx)`. A turn sends a change to at most
// 1,024 subscribers, or about 256 KiB, and leaves the others to later turns. The rules of shoal/rows.hpp
// apply, also to the `Older` versions of the value.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "shoal/detail/join_side.hpp"
#include "shoal/entity.hpp"

namespace shoal {

struct ReferencedOptions {
  // Whether `erase` and `receive` call ctx.erase() if they leave neither a value nor a subscriber.
  bool erases_entity = false;
};

namespace detail {

// A fan-out goes once around the subscribers, from wherever the previous one has come to. Frequent changes
// therefore cannot starve the last subscribers. The positions are percent-encoded row keys.
struct FanOut {
  std::string after = {};  // the subscriber that was served last
  std::string last = {};   // the one with which the fan-out ends
  bool wraps = true;       // whether it has yet to pass the end of the rows
  SHOAL_FIELDS(FanOut, after, last, wraps)
};

struct Publication {
  std::int64_t version = 0;
  std::optional<FanOut> fan_out = {};
  SHOAL_FIELDS(Publication, version, fan_out)
};

}  // namespace detail

template <class Value, class... Older>
class Referenced : public detail::JoinSide {
  template <class Version>
  using RowOf = detail::JoinSideRow<Version, detail::Publication>;
  using Row = RowOf<Value>;

 public:
  // A subscriber's type, join, id and token. The value is in the first row, whose parts are empty.
  using stored_key = std::tuple<std::string, std::string, std::string, std::int64_t>;
  using stored_type = Row;
  using older_types = detail::Types<RowOf<Older>...>;
  static std::string_view stored_kind() { return "Referenced"; }

  template <std::size_t size>
  constexpr explicit Referenced(const char (&name)[size], ReferencedOptions options = {})
      : JoinSide(name, options) {
    detail::check_row_versions<Value, Older...>();
  }

  std::optional<Value> get(const Context& ctx) const { return load(ctx).row.value; }

  // Stores the value, and sends it to the subscribers unless it is unchanged. Throws std::length_error if it
  // has over 200,000 bytes.
  void put(Context& ctx, const Value& value) const {
    Head head = load(ctx);
    const std::string encoded = encode(msgpack, value);
    if (encoded.size() > value_bytes_max) {
      throw std::length_error("'" + std::string(name()) +
                              "' got a value of over 200,000 bytes: put only the fields that its joins need");
    }
    if (head.row.value && head.unknown.empty() && encode(msgpack, *head.row.value) == encoded) return;
    publish(ctx, {.value = value, .progress = std::move(head.row.progress)});
  }

  // Deletes the value, and tells the subscribers. They stay subscribed, and get the next value.
  void erase(Context& ctx) const {
    if (Head head = load(ctx); head.row.value) publish(ctx, {.progress = std::move(head.row.progress)});
    erase_entity_if_empty(ctx);
  }

  // For the handler of JoinRequest.
  void receive(Context& ctx, const JoinRequest& request) const {
    Head head = load(ctx);
    const std::string id = detail::percent_decoded(request.id);
    const KeyView<stored_key> subscriber{request.type, request.join, id, request.token};
    switch (request.action) {
      case detail::JoinAction::subscribe:
        rows(ctx).at(subscriber).put("\x80");  // a Row without fields
        // The subscriber knows a later version only if this entity has been erased since.
        if (request.version > head.row.progress->version) {
          head.row.progress->version = request.version;
          store(ctx, head);
        }
        return answer(ctx, {request.type, id},
                      JoinAnswer<Value>{request.join, detail::percent_encoded(ctx.id()), request.token,
                                        head.row.progress->version, std::move(head.row.value)});
      case detail::JoinAction::unsubscribe:
        if (rows(ctx).at(subscriber).erase() && is_unused(ctx, head)) rows(ctx).at(head_key).erase();
        break;
      case detail::JoinAction::resume:
        // Each change sends its own request, which supersedes the earlier ones.
        if (head.row.progress->fan_out && head.row.progress->version == request.version) fan_out(ctx, head);
        break;
    }
    erase_entity_if_empty(ctx);
  }

 private:
  static constexpr KeyView<stored_key> head_key{};
  static constexpr std::string_view head_parts{"\2\0\2\0\2\0\x20", 7};  // its encoding
  static constexpr std::size_t value_bytes_max = 200'000;
  static constexpr std::size_t turn_answers_max = 1024;
  static constexpr std::size_t turn_bytes_max = 256 * 1024;

  // The first row. It always has `progress`.
  struct Head {
    Row row;
    detail::PreservedFields unknown;
  };

  Head load(const Context& ctx) const {
    Head head;
    if (const std::optional<detail::RowView> row = rows(ctx).at(head_key).find())
      head.row = row->template value_as<Row, RowOf<Older>...>(head.unknown);
    if (!head.row.progress) head.row.progress.emplace();
    return head;
  }

  void store(Context& ctx, const Head& head) const {
    put_preserving<RowOf<Older>...>(rows(ctx).at(head_key), head.row, head.unknown);
  }

  std::optional<detail::RowView> row_after(const Context& ctx, std::string_view parts) const {
    return rows(ctx).at_row({name(), parts, {}}).find(SHOAL_SEEK_AFTER);
  }

  // The version must not start again while anyone is subscribed.
  bool is_unused(const Context& ctx, const Head& head) const {
    return !head.row.value && !row_after(ctx, head_parts);
  }

  void publish(Context& ctx, Row row) const {
    detail::Publication& progress = *row.progress;
    const std::string start =
        progress.fan_out ? progress.fan_out->after : detail::percent_encoded(head_parts);
    progress = {progress.version + 1, detail::FanOut{start, start}};
    Head head{std::move(row), {}};
    fan_out(ctx, head);
  }

  void fan_out(Context& ctx, Head& head) const {
    detail::Publication& progress = *head.row.progress;
    JoinAnswer<Value> change{
        .key = detail::percent_encoded(ctx.id()), .version = progress.version, .value = head.row.value};
    if (send_some(ctx, *progress.fan_out, change)) {
      request(ctx, {ctx.type_name(), ctx.id()},
              {.action = detail::JoinAction::resume, .version = progress.version});
    } else {
      progress.fan_out.reset();
    }
    if (is_unused(ctx, head)) {
      rows(ctx).at(head_key).erase();
    } else {
      store(ctx, head);
    }
  }

  // Returns true if subscribers are left.
  bool send_some(Context& ctx, detail::FanOut& position, JoinAnswer<Value>& change) const {
    std::string after = detail::percent_decoded(position.after);
    const std::string last = detail::percent_decoded(position.last);
    const std::size_t change_bytes = encode(msgpack, change).size();
    std::string removed_join;
    for (std::size_t count = 0, bytes = 0;; ++count) {
      std::optional<detail::RowView> next = row_after(ctx, after);
      if (!next && std::exchange(position.wraps, false)) next = row_after(ctx, after = head_parts);
      if (!next || (!position.wraps && next->parts > last)) return false;
      if (count == turn_answers_max || bytes >= turn_bytes_max) {
        position.after = detail::percent_encoded(after);
        return true;
      }
      after = next->parts;
      bytes += change_bytes + after.size();
      const stored_key subscriber = next->template key_as<stored_key>();
      const auto& [type, join, id, token] = subscriber;
      change.join = join;
      change.token = token;
      if (send(ctx, {type, id}, join, change)) continue;
      rows(ctx).at(subscriber).erase();
      if (std::exchange(removed_join, join) == join) continue;
      ctx.host().log(LogLevel::warning,
                     "'" + std::string(name()) + "' drops subscribers of the join '" + join + "' of type '" +
                         type + "', which no longer exists: if it was renamed, reprocess its source");
    }
  }
};

namespace detail {

template <class Value, class... Older>
inline constexpr bool is_collection<Referenced<Value, Older...>> = true;

template <class Value, class... Older>
struct ReferencedTable {
  Referenced<Value, Older...> value{"value", {.erases_entity = true}};
  SHOAL_FIELDS(ReferencedTable, value)

  void on(Context& ctx, const Value& changed) const { value.put(ctx, changed); }
  void on(Context& ctx, Tombstone) const { value.erase(ctx); }
  void on(Context& ctx, const JoinRequest& request) const { value.receive(ctx, request); }
};

}  // namespace detail

// Declares an entity type that only holds a `Referenced<Value, Older...>` with the name "value" and the
// option `erases_entity`. Its message "put" sets the value, and a tombstone deletes it.
template <class Value, class... Older>
consteval auto referenced_table(const char* type_name, const Codec& codec) {
  return entity<detail::ReferencedTable<Value, Older...>>(type_name)
      .template on<Value, void>("put", codec)
      .template on<JoinRequest, void>(detail::join_request_name, codec);
}

}  // namespace shoal
