// The HTTP side of following: a long poll is one wait for another etag, and a stream is a loop of such waits.

#include "host/features/following/following.hpp"

#include <memory>
#include <utility>

#include "host/features/following/followers.hpp"
#include "host/http/problem.hpp"

namespace shoal::control {

namespace {

// [management]
class EntitySubscription final : public management::Subscription,
                                 public std::enable_shared_from_this<EntitySubscription> {
 public:
  EntitySubscription(Followers& followers, management::NextStateRequest request,
                     const management::RouteCall& call)
      : followers_(followers),
        request_(std::move(request)),
        target_(call.request.target),
        is_stream_(call.context.operation == &management::endpoints::stream_states.operation) {}
  ~EntitySubscription() override { followers_.leave(request_, is_current_.get()); }

  void await(management::Deliver deliver) override {
    const auto done = [weak = weak_from_this(), deliver = std::move(deliver)](Update update) {
      deliver([weak, update = std::move(update)] { return std::shared_ptr(weak)->response(update); });
    };
    followers_.await(request_, {request_.etag, !has_begun_, is_current_, done});
  }

  management::Response give_up() const override {
    if (*is_current_) return {204, {}, {}, {}};
    return management::problem(
        error(ErrorCode::unavailable, "the entity's state was not read in time: retry"), target_);
  }

 private:
  using Update = Result<std::shared_ptr<const Followers::Update>>;

  management::Response response(const Update& update) {
    if (!update) {
      management::Response failure = management::problem(update.error(), target_);
      if (has_begun_) failure.body = "event: error\ndata: " + failure.body + "\n";
      return failure;
    }
    const auto& [etag, json] = *update.value();
    if (!is_stream_) return management::json_response(200, json + "\n");
    has_begun_ = true;
    request_.etag = etag;
    return {.content_type = "text/event-stream",
            .allow = {},
            .body = "event: state\ndata: " + json + "\n\n",
            .next = [] { return std::string(); },
            .headers = "X-Accel-Buffering: no\r\n"};  // nginx would hold the events back
  }

  Followers& followers_;
  management::NextStateRequest request_;
  const std::string target_;
  const bool is_stream_;
  bool has_begun_ = false;
  const std::shared_ptr<std::atomic<bool>> is_current_ = std::make_shared<std::atomic<bool>>(false);
};

management::Handling subscribe(Followers& followers, management::NextStateRequest request,
                               const management::RouteCall& call) {
  management::Handling handling = management::wait_for(std::chrono::milliseconds(request.timeout_ms));
  handling.subscription = std::make_shared<EntitySubscription>(followers, std::move(request), call);
  return handling;
}

}  // namespace

void add_following(HostParts& host) {
  auto& followers = host.features.make<Followers>(host);
  host.features.on_join(std::bind_front(&Followers::attach, &followers));
  host.features.on_stop("the thread of the followers", [&followers] { followers.stop(); });
  host.routes.begin_section(management::Section::entities);
  host.routes.add_plain(management::endpoints::stream_states,
                        [&followers](management::EntityPath entity, const management::RouteCall& call) {
                          return subscribe(followers, {std::move(entity)}, call);
                        });
  host.routes.add_plain(management::endpoints::next_state, std::bind_front(subscribe, std::ref(followers)));
}

}  // namespace shoal::control
