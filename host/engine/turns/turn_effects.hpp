#pragma once
// These functions implement shoal_effects, the table of calls that an entity may make during a turn (one run
// of its handler). Each function checks the turn's phase and the arguments, and buffers the effect.

#include <cstdint>
#include <string>
#include <type_traits>

#include "host/engine/turns/turn.hpp"
#include "shoal/abi/phases.h"

namespace shoal::engine {

const shoal_effects& turn_effects();

inline constexpr std::size_t continuation_bytes_max = 64 * 1024;
inline constexpr std::string_view traceparent_header = "traceparent";

// The minimum sizes of a module's structs (sdk/ABI.md). Unlike `sizeof`, they stay when a struct grows.
inline constexpr std::uint32_t abi_reply_size_min = 32;
inline constexpr std::uint32_t abi_message_size_min = 96;
inline constexpr std::uint32_t abi_timer_size_min = 64;
inline constexpr std::uint32_t abi_reminder_size_min = 64;

// Whether the effect may be called in the turn's phase.
inline bool legal(const shoal_turn* turn, shoal_effect effect) {
  return (shoal_effect_phases(effect) & SHOAL_PHASE_BIT(turn->phase)) != 0;
}

// These are the effects that send messages and replies. They are defined in message_effects.cpp.
struct MessageEffects {
  static shoal_status reply(const shoal_turn* turn, const shoal_reply* reply);
  static shoal_status reply_token(const shoal_turn* turn, shoal_reply_token* token);
  static shoal_status reply_to(const shoal_turn* turn, const shoal_reply_token* token,
                               const shoal_reply* reply);
  static shoal_status tell(const shoal_turn* turn, const shoal_message* message);
  static shoal_status ask(const shoal_turn* turn, const shoal_message* message,
                          const shoal_continuation* continuation);
  static shoal_status ordered_ask(const shoal_turn* turn, const shoal_message* message,
                                  const shoal_continuation* continuation, std::uint32_t parallelism);
  static shoal_status retrying_ask(const shoal_turn* turn, const shoal_message* message,
                                   const shoal_continuation* continuation, std::uint32_t parallelism,
                                   std::uint64_t retry_for_ms);
  static shoal_status request_id(const shoal_turn* turn, shoal_bytes* value);
  static shoal_status forward(const shoal_turn* turn, const shoal_message* message);
  static void send_reply(Turn& turn, const shoal_reply& reply);
  // Sends `parts` as an ask that inherits the reply address, deadline and ask id of the ask that caused the
  // turn.
  static shoal_status forward_ask(Turn& turn, EnvelopeParts& parts);
  // The bytes of the reply token for the turn's ask.
  static std::string token_bytes_of(const Turn& turn);

 private:
  // The content of a reply token, which lets an entity answer an ask in a later turn. The token is opaque to
  // modules, which only store it and pass it back.
  struct Token {
    std::uint64_t host_number;  // identifies the process run of the asker's host
    // The address omits the host index, because that index means nothing to another process.
    ReplyAddress address;
    std::uint32_t is_request;  // the receiver stores the reply in case the ask is retried
  };
  static_assert(sizeof(Token) <= SHOAL_REPLY_TOKEN_BYTES_MAX &&
                std::has_unique_object_representations_v<Token>);

  static Token token_of(const Turn& turn);
  static Turn& of(const shoal_turn* turn) { return *static_cast<Turn*>(turn->state); }
  // Resolves the message into envelope parts, and returns `use(EnvelopeParts&)`. `flags` are the message
  // flags that the effect allows.
  template <class Use>
  static shoal_status address(const shoal_turn* turn, const shoal_message* message, std::uint32_t flags,
                              const Use& use);
  static bool is_reliable(const Turn& turn, const EnvelopeParts& parts);
  static shoal_status send(Turn& turn, const EnvelopeParts& parts);
  // `parallelism` is 0 unless the ask is ordered, and `retry_for_ms` is 0 unless it is a retrying ask.
  static shoal_status start_ask(const shoal_turn* turn, const shoal_message* message,
                                const shoal_continuation* continuation, std::uint32_t parallelism,
                                std::int64_t retry_for_ms);
  static shoal_status send_ask(Turn& turn, const EnvelopeParts& parts, const shoal_continuation& continuation,
                               std::uint32_t parallelism, const RetryPlan& retry);
  static shoal_status send_reliably(Turn& turn, EnvelopeParts parts);
};

}  // namespace shoal::engine
