#pragma once
// ForeignKeyJoin is a left join of an entity's value with the value of the entity that its foreign key names,
// which is a shoal::Referenced. The result follows the changes of both, whichever exists first.
//
//   struct Order {
//     shoal::ForeignKeyJoin<Placed, Profile> buyer{"buyer", {.to = "customer"}};
//     SHOAL_FIELDS(Order, buyer)
//
//     void on(shoal::Context& ctx, const Placed& placed) { buyer.put(ctx, placed, placed.customer); }
//     void on(shoal::Context& ctx, shoal::Tombstone) { buyer.erase(ctx); }
//     void on(shoal::Context& ctx, const shoal::JoinAnswer<Profile>& answer) {
//       buyer.receive(ctx, answer, [&](const Placed& placed, const std::optional<Profile>& profile) { … });
//     }
//   };
//
// Declare the last message with the join's name, as `.on<shoal::JoinAnswer<Profile>>("buyer", codec)`. Both
// types must be durable, and send with the same codec. The rules of shoal/rows.hpp apply, also to the `Older`
// versions of the left value.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "shoal/detail/join_side.hpp"
#include "shoal/detail/message_id.hpp"
#include "shoal/referenced.hpp"

namespace shoal {

struct ForeignKeyOptions {
  std::string_view to;  // the name of the referenced type, as a string literal
  // Whether `erase` calls ctx.erase(). So does `receive`, if its answer has arrived after that.
  bool erases_entity = false;
};

namespace detail {

struct Subscription {
  std::string key = {};  // percent-encoded, or empty for none
  std::int64_t token = 0;
  std::int64_t version = 0;  // of the last result's right value
  bool is_reported = false;  // whether the left value has had a result
  SHOAL_FIELDS(Subscription, key, token, version, is_reported)
};

}  // namespace detail

template <class Left, class Right, class... Older>
class ForeignKeyJoin : public detail::JoinSide {
  template <class Version>
  using RowOf = detail::JoinSideRow<Version, detail::Subscription>;
  using Row = RowOf<Left>;

 public:
  // The only row has the key 0.
  using stored_key = std::int64_t;
  using stored_type = Row;
  using older_types = detail::Types<RowOf<Older>...>;
  static std::string_view stored_kind() { return "ForeignKeyJoin"; }

  // Throws std::logic_error if `options.to` is not a type's name.
  template <std::size_t size>
  ForeignKeyJoin(const char (&name)[size], ForeignKeyOptions options)
      : JoinSide(name, options), to_(options.to) {
    detail::check_row_versions<Left, Older...>();
    if (!detail::is_type_name(to_)) fail("needs the name of the referenced type, as in {.to = \"customer\"}");
  }

  std::optional<Left> get(const Context& ctx) const { return load(ctx).value; }

  // Stores the left value. Its result follows in a later turn, unless the next `put` or `erase` comes first.
  // `key` is a string, an integer, or a std::optional of either; an empty one matches nothing. Throws
  // std::logic_error if it has over 1,024 bytes, or the entity's own id over 800.
  template <detail::IdResult Key>
  void put(Context& ctx, const Left& left, const Key& key) const {
    Buffer id;
    detail::append_id(key, id);
    if (id.size() > key_bytes_max) fail("got a foreign key of over 1,024 bytes, which is no entity's id");
    if (ctx.id().size() > id_bytes_max) fail("needs an entity id of at most 800 bytes: use a shorter key");
    std::string encoded = detail::percent_encoded(id.view());
    std::optional<detail::Subscription> current = load(ctx).progress;
    if (!current || current->key != encoded) {
      if (current) notify(ctx, detail::JoinAction::unsubscribe, *current);
      // A double holds 53 bits, so no tool that reads JSON rounds the token.
      current = {std::move(encoded), static_cast<std::int64_t>(ctx.random()() >> 11U)};
    }
    current->is_reported = false;
    notify(ctx, detail::JoinAction::subscribe, *current);
    if (current->key.empty()) {
      answer(ctx, {ctx.type_name(), ctx.id()},
             JoinAnswer<Right>{.join = std::string(name()), .token = current->token});
    }
    put_value<RowOf<Older>...>(rows(ctx).at(0), Row{left, std::move(current)});
  }

  // Deletes the left value. No result follows until the next `put`, so the turn can emit a tombstone.
  void erase(Context& ctx) const {
    if (const Row row = load(ctx); row.progress) notify(ctx, detail::JoinAction::unsubscribe, *row.progress);
    rows(ctx).at(0).erase();
    erase_entity_if_empty(ctx);
  }

  // For the handler of JoinAnswer. Calls `joined(const Left&, const std::optional<Right>&)`, unless the
  // answer is stale. Throws std::logic_error if `answer.join` is not this join's name.
  template <class Joined>
  void receive(Context& ctx, const JoinAnswer<Right>& answer, Joined&& joined) const {
    static_assert(std::is_invocable_v<Joined&, const Left&, const std::optional<Right>&>,
                  "a foreign-key join's callback takes (const Left&, const std::optional<Right>&)");
    if (answer.join != name())
      fail("got an answer for '" + answer.join + "': pass it to the join whose name() is answer.join");
    detail::PreservedFields unknown;
    Row row = load(ctx, unknown);
    if (!row.value || !row.progress || row.progress->token != answer.token) {
      // If the entity was erased without `erase`, this is what ends its subscription.
      notify(ctx, detail::JoinAction::unsubscribe, {answer.key, answer.token});
      return erase_entity_if_empty(ctx);
    }
    detail::Subscription& current = *row.progress;
    if (answer.version < current.version || (answer.version == current.version && current.is_reported))
      return;
    current.version = answer.version;
    current.is_reported = true;
    put_preserving<RowOf<Older>...>(rows(ctx).at(0), row, unknown);
    joined(std::as_const(*row.value), answer.value);
  }

 private:
  static constexpr std::size_t key_bytes_max = 1024;
  // The id is part of a row's key in the referenced entity, with three names.
  static constexpr std::size_t id_bytes_max = 800;

  Row load(const Context& ctx, detail::PreservedFields& unknown) const {
    const std::optional<detail::RowView> row = rows(ctx).at(0).find();
    return row ? row->template value_as<Row, RowOf<Older>...>(unknown) : Row{};
  }
  Row load(const Context& ctx) const {
    detail::PreservedFields unknown;
    return load(ctx, unknown);
  }

  void notify(Context& ctx, detail::JoinAction action, const detail::Subscription& subscription) const {
    if (subscription.key.empty()) return;
    request(ctx, {to_, detail::percent_decoded(subscription.key)},
            {action, std::string(ctx.type_name()), std::string(name()), detail::percent_encoded(ctx.id()),
             subscription.token, subscription.version});
  }

  [[noreturn, gnu::cold]] void fail(const std::string& problem) const {
    throw std::logic_error("the join '" + std::string(name()) + "' " + problem);
  }

  std::string_view to_;
};

namespace detail {
template <class Left, class Right, class... Older>
inline constexpr bool is_collection<ForeignKeyJoin<Left, Right, Older...>> = true;
}  // namespace detail

}  // namespace shoal
