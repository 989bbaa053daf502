#pragma once
// RouteCall holds an HTTP request while the request's handler runs. Responder lets the handler reply
// asynchronously.

#include <chrono>
#include <string>
#include <type_traits>
#include <utility>

#include "host/api/callback.hpp"
#include "host/api/endpoint.hpp"
#include "host/http/exchange.hpp"

namespace shoal::management {

// The data needed to turn a handler's result into a response. The context outlives the request.
struct ResponseContext {
  const Operation* operation = nullptr;
  std::string target;
  Access access = Access::read;  // a dry run of a change is also `read`
  Deliver deliver;               // empty if too many requests are pending

  // A `status` of 0 selects the operation's first response.
  Response success(Value reply, unsigned status) const;
  Response failure(const Error& cause) const;

  template <class Out>
  Response response(const Result<Out>& result) const {
    if (!result) return failure(result.error());
    unsigned status = 0;
    if constexpr (requires { result.value().http_status(); }) status = result.value().http_status();
    return success(value_of(result.value()), status);
  }
};

// A RouteCall is valid only while the handler runs.
struct RouteCall {
  // The port on which the request has arrived.
  struct Port {
    bool is_ingress = false;
    bool needs_tokens = false;
  };

  const Request& request;
  Asker asker = Asker::client;
  std::chrono::milliseconds timeout{0};
  ResponseContext context;
  Port port{};

  // These respond at once with an error: `cause`, or `overloaded` because too many requests are pending.
  Handling refuse(const Error& cause) const;
  Handling no_capacity() const;
};

// A handler must do exactly one of two things, once: call `fail`, or pass the callback from `with` to the
// host.
template <class Out>
class Responder {
 public:
  explicit Responder(const RouteCall& call) : context_(call.context) {}

  // Returns a callback for the host's result. `convert` builds the reply from that result. `convert` runs on
  // the management thread, to keep that work off the lanes.
  template <class T, class Convert>
  Callback<T> with(Convert convert) const {
    return [context = context_, convert](Result<T> result) {
      context.deliver([context, convert, result = std::move(result)]() mutable {
        if (!result) return context.failure(result.error());
        if constexpr (std::is_void_v<T>) {
          return context.template response<Out>(convert());
        } else {
          return context.template response<Out>(convert(std::move(result).value()));
        }
      });
    };
  }
  // Returns a callback for a result that is the reply itself.
  Callback<Out> callback() const {
    return with<Out>([](Out reply) { return reply; });
  }
  // Returns a callback for an operation without a result.
  Callback<void> acknowledge() const {
    return with<void>([] { return Out{}; });
  }
  void fail(const Error& cause) const {
    context_.deliver([response = context_.failure(cause)] { return response; });
  }

 private:
  const ResponseContext& context_;
};

// Whether a request that failed with `cause` may still have been executed.
bool is_in_doubt(const Error& cause);

Response json_response(unsigned status, std::string body);
Response text_response(unsigned status, std::string body);

// These build a handler's result. `answer` responds at once. `wait_for` tells the server that the response
// will come through the callback `ResponseContext::deliver`, and to respond with 504 after `timeout`.
Handling answer(Response response);
Handling wait_for(std::chrono::milliseconds timeout);

}  // namespace shoal::management
