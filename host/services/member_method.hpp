#pragma once
// A MemberMethod declares a call that only the members of a cluster can make to each other, with the types of
// its two arguments and of its answer. host/http/WIRE.md specifies the bytes. [any-thread]

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "host/api/endpoint.hpp"
#include "host/api/shards_api.hpp"
#include "host/http/exchange.hpp"

namespace shoal::control {

// Converts an argument or an answer. A feature specializes it for its own types.
template <class Value>
struct MemberText;
template <>
struct MemberText<std::string> {
  static std::string encode(std::string text) { return text; }
  static Result<std::string> decode(std::string text) { return text; }
};
template <>
struct MemberText<management::Nothing> {
  static std::string encode(management::Nothing) { return {}; }
  static Result<management::Nothing> decode(std::string_view) { return management::Nothing{}; }
};
template <>
struct MemberText<std::uint64_t> {
  static std::string encode(std::uint64_t number) { return std::to_string(number); }
  static Result<std::uint64_t> decode(std::string_view text);
};

// The error for a call whose arguments are invalid.
Error undecodable_call();
// The body of an error response is the error's message.
management::Response member_response(Result<std::string> body);
// Undoes `member_response`. The errors already_exists, invalid_argument, not_found and refused come from the
// member's handler. Any other failure is `unavailable`.
Result<std::string> body_of(Result<management::MemberAnswer> answer);

// Answers one call. Exactly one of its functions must be called, once.
template <class Answer>
struct MemberResponder {
  void operator()(Result<Answer> answer) const {
    compute([answer = std::move(answer)]() mutable { return std::move(answer); });
  }
  // `make` runs on the member-calls thread.
  void compute(std::function<Result<Answer>()> make) const {
    deliver([make = std::move(make)] {
      Result<Answer> answer = make();
      if (!answer) return member_response(answer.error());
      return member_response(MemberText<Answer>::encode(std::move(answer).value()));
    });
  }

  management::Deliver deliver;
};

template <class Target, class Body, class Answer>
struct MemberMethod {
  using Handler = std::function<void(Target, Body, const MemberResponder<Answer>&)>;

  // `members` is a MemberCalls or a ShardsApi. `done` runs on any thread, and gets the errors of `body_of`.
  template <class Members>
  void call(Members& members, const management::MemberName& member, Target target, Body body,
            std::chrono::milliseconds timeout, management::Callback<Answer> done) const {
    members.call(
        member,
        {name, MemberText<Target>::encode(std::move(target)), MemberText<Body>::encode(std::move(body))},
        timeout, [done = std::move(done)](Result<management::MemberAnswer> answer) {
          Result<std::string> text = body_of(std::move(answer));
          done(text ? MemberText<Answer>::decode(std::move(text).value()) : text.error());
        });
  }
  static void dispatch(const Handler& handler, const management::MemberRequest& request,
                       const management::Deliver& deliver) {
    const MemberResponder<Answer> respond{deliver};
    Result<Target> target = MemberText<Target>::decode(request.target);
    Result<Body> body = MemberText<Body>::decode(request.body);
    if (!target || !body) return respond(undecodable_call());
    handler(std::move(target).value(), std::move(body).value(), respond);
  }

  const char* name;
};

}  // namespace shoal::control
