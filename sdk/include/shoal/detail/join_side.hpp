#pragma once
// The messages and rows of a foreign-key join (shoal/foreign_key_join.hpp), and the base of its two sides.
// The Python SDK has the same formats, so either language can take over a side.
//
// The result does not depend on the order of the messages, because a replayed dead letter arrives out of
// order. A random token identifies each subscription, and a version each value of the referenced entity.

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "shoal/context.hpp"
#include "shoal/rows.hpp"

namespace shoal {
namespace detail {

// With `resume`, a referenced entity tells itself to continue the fan-out of `version`.
enum class JoinAction { subscribe, unsubscribe, resume };
SHOAL_ENUM(JoinAction, subscribe, unsubscribe, resume)

}  // namespace detail

// The message for Referenced::receive. Only the SDK uses its fields.
struct JoinRequest {
  detail::JoinAction action = {};
  std::string type = {};  // of the subscriber
  std::string join = {};
  std::string id = {};  // percent-encoded
  std::int64_t token = 0;
  std::int64_t version = 0;  // the latest that the sender knows
  SHOAL_FIELDS(JoinRequest, action, type, join, id, token, version)
};

// The message for ForeignKeyJoin::receive.
template <class Right>
struct JoinAnswer {
  std::string join = {};  // the name of the ForeignKeyJoin that it is for
  std::string key = {};   // percent-encoded, or empty for none
  std::int64_t token = 0;
  std::int64_t version = 0;
  std::optional<Right> value = {};
  SHOAL_FIELDS(JoinAnswer, join, key, token, version, value)
};

namespace detail {

inline constexpr char join_request_name[] = "join-request";

// An id may have any bytes, but a JSON string may not.
inline std::string percent_encoded(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string text;
  for (const char letter : bytes) {
    const unsigned byte = static_cast<unsigned char>(letter);
    if (byte >= ' ' && byte <= '~' && byte != '%') {
      text += letter;
    } else {
      text += {'%', digits[byte / 16], digits[byte % 16]};
    }
  }
  return text;
}

inline std::string percent_decoded(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    unsigned char byte = 0;
    const bool is_escape =
        text[at] == '%' && at + 2 < text.size() &&
        std::from_chars(&text[at + 1], &text[at + 2] + 1, byte, 16).ptr == &text[at + 2] + 1;
    bytes += is_escape ? static_cast<char>(byte) : text[at];
    if (is_escape) at += 2;
  }
  return bytes;
}

// The row of either side. It has the versions of `Value`.
template <class Value, class Progress>
struct JoinSideRow {
  std::optional<Value> value = {};
  std::optional<Progress> progress = {};
  SHOAL_FIELDS(JoinSideRow, value, progress)

  template <class Older>
  void migrate(const JoinSideRow<Older, Progress>& older) {
    progress = older.progress;
    if (older.value) value.emplace().migrate(*older.value);
  }

  template <class Older>
    requires Reverts<Value, Older>
  void revert(JoinSideRow<Older, Progress>& older) const {
    older.progress = progress;
    if (value) value->revert(older.value.emplace());
  }
};

class JoinSide : public Collection {
 protected:
  template <std::size_t size, class Options>
  constexpr JoinSide(const char (&name)[size], const Options& options)
      : Collection(name), erases_entity_(options.erases_entity) {}

  // A message of the join stores its receiver, even one that was erased while the message was in flight.
  void erase_entity_if_empty(Context& ctx) const {
    if (erases_entity_ && empty(ctx)) ctx.erase();
  }

  // Returns false if there is no such type or message.
  template <class Message>
  bool send(Context& ctx, const Address& to, std::string_view message, const Message& body) const {
    try {
      ctx.tell(to, message, body);
      return true;
    } catch (const EffectError& error) {
      if (error.status() == Status::not_found) return false;
      // A dead letter would leave the result stale.
      if (error.status() == Status::overloaded)
        throw Retry("'" + std::string(name()) + "' waits for the receivers of its shard's earlier tells");
      if (error.status() != Status::invalid_argument) throw;
      throw EffectError(error.status(), effect(to),
                        "declare its message '" + std::string(message) + "' with the codec that type '" +
                            std::string(ctx.type_name()) + "' sends");
    }
  }

  void request(Context& ctx, const Address& to, const JoinRequest& body) const {
    if (!send(ctx, to, join_request_name, body))
      fail_undeclared(to, "a shoal::Referenced", "JoinRequest", join_request_name);
  }

  template <class Right>
  void answer(Context& ctx, const Address& to, const JoinAnswer<Right>& body) const {
    if (!send(ctx, to, body.join, body))
      fail_undeclared(to, "a shoal::ForeignKeyJoin", "JoinAnswer<Right>", body.join);
  }

 private:
  std::string effect(const Address& to) const {
    return "'" + std::string(name()) + "' cannot send to type '" + std::string(to.type) + "'";
  }

  [[noreturn, gnu::cold]] void fail_undeclared(const Address& to, std::string_view side,
                                               std::string_view body, std::string_view message) const {
    throw EffectError(Status::not_found, effect(to),
                      "the application needs that type, with " + std::string(side) + " and .on<shoal::" +
                          std::string(body) + ">(\"" + std::string(message) + "\", codec)");
  }

  bool erases_entity_;
};

}  // namespace detail
}  // namespace shoal
