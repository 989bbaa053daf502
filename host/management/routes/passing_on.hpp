#pragma once
// Passing on: a request that this host cannot answer alone goes to the home of its entity, to the
// coordinator, or to all members. Each of them answers it for itself.

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "host/management/api/json.hpp"
#include "host/management/http/route_call.hpp"
#include "host/management/routes/coordinator_requests.hpp"

namespace shoal::management {

inline constexpr std::chrono::milliseconds gather_timeout{3'000};
inline constexpr std::chrono::milliseconds move_timeout{5'000};

// The home's response is this host's. Where this host is the home, `ask_here` sees to the delivery. In a
// cluster the handling has `move_timeout`.
Handling at_home(ShardsApi& shards, const RouteCall& call, std::chrono::milliseconds timeout,
                 const std::function<void()>& ask_here);

// The coordinator's response is this host's, with `move_timeout`. A change that may have counted is answered
// with 504, so that nobody repeats it.
Handling at_coordinator(ShardsApi& shards, const RouteCall& call, ReadRequest read,
                        std::chrono::milliseconds timeout);

// Makes one document of those of the members. [management]
class Merger {
 public:
  virtual ~Merger() = default;
  // Throws Json::exception at a document of another form.
  virtual void add(const MemberName& member, const Json& part) = 0;
  // None: there is nothing to show without a part.
  virtual std::optional<Json> whole() = 0;
};

// The first `limit` items of the lists named `list`, in the order of their ids.
std::shared_ptr<Merger> list_merger(std::string list, std::size_t limit);
// The first document stands for all.
std::shared_ptr<Merger> alike_merger();

// The merged document, and in its `unanswered` the members without a part in it. One that does not have the
// type is not among them. None: this host runs alone, or answers for itself.
std::optional<Handling> gather(ShardsApi& shards, const RouteCall& call, std::shared_ptr<Merger> merger);

}  // namespace shoal::management
