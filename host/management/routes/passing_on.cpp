#include "host/management/routes/passing_on.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>
#include <vector>

#include "host/management/api/json_text.hpp"
#include "host/management/api/percent.hpp"
#include "host/management/http/member_wire.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/routes/coordinator_json.hpp"

namespace shoal::management {
namespace {

// The calls end first, and name who is silent.
constexpr std::chrono::milliseconds passing_margin{5'000};

bool is_read_only(const Request& request) { return request.method == "GET" || request.method == "HEAD"; }

// The response to HEAD says how long that to GET is.
MemberRequest passed_request(const Request& request) {
  if (is_read_only(request)) return {"GET", request.target};
  return {request.method, request.target, request.body};
}

Response passed_response(const MemberAnswer& given) {
  Response response = json_response(given.status, given.body);
  if (given.status >= 400) response.content_type = "application/problem+json";
  if (given.body.empty()) response.content_type.clear();
  return response;
}

class ListMerger : public Merger {
 public:
  ListMerger(std::string list, std::size_t limit) : list_(std::move(list)), limit_(limit) {}

  void add(const MemberName&, const Json& part) override {
    type_ = part.at("type").get<std::string>();
    is_truncated_ = part.at("truncated").get<bool>() || is_truncated_;
    for (const Json& item : part.at(list_)) {
      const auto id = (item.is_object() ? item.at("id") : item).get<std::string>();
      items_.emplace(percent_decode(id).value_or(id), item);
      if (items_.size() <= limit_) continue;
      items_.erase(std::prev(items_.end()));
      is_truncated_ = true;
    }
  }

  std::optional<Json> whole() override {
    if (type_.empty()) return std::nullopt;
    Json shown = Json::array();
    for (auto& [id, item] : items_) shown.push_back(std::move(item));
    return std::make_optional<Json>(
        {{"type", type_}, {list_, std::move(shown)}, {"truncated", is_truncated_}});
  }

 private:
  std::string list_;
  std::size_t limit_;
  std::string type_;
  std::map<std::string, Json> items_;
  bool is_truncated_ = false;
};

class AlikeMerger : public Merger {
 public:
  void add(const MemberName&, const Json& part) override {
    if (!first_ && part.is_object()) first_.emplace(part);
  }
  std::optional<Json> whole() override { return first_; }

 private:
  std::optional<Json> first_;
};

// The last call that ends hands it to the management thread.
struct Gathered {
  std::vector<MemberName> members;
  std::vector<Result<MemberAnswer>> answers;  // by member
  std::atomic<std::size_t> outstanding{0};
  std::shared_ptr<Merger> merger;
  std::string target;
  bool is_change = false;
};

// Whether the member may have executed the request, although it has not answered.
bool is_in_doubt(const Error& why) {
  return why.code == ErrorCode::deadline || why.code == ErrorCode::unreachable;
}

// Why the member has no part in the document; empty where it has.
std::string merge_answer(Merger& merger, const MemberName& member, const Result<MemberAnswer>& given) {
  if (!given) return given.error().message;
  constexpr const char* unreadable = "its answer cannot be read: run hosts of one release line";
  if (!check_json(given.value().body)) return unreadable;
  try {
    const Json document = Json::parse(given.value().body);
    if (given.value().status != 200) return document.at("detail").get<std::string>();
    merger.add(member, document);
  } catch (const Json::exception&) {
    return unreadable;
  }
  return "";
}

Response gathered_response(const Gathered& gathered) {
  Json unanswered = Json::array();
  std::string reasons;
  const MemberAnswer* not_found = nullptr;
  for (std::size_t index = 0; index < gathered.members.size(); ++index) {
    const MemberName& member = gathered.members[index];
    const Result<MemberAnswer>& given = gathered.answers[index];
    if (given && given.value().status == 404) {
      not_found = &given.value();
    } else if (const std::string why = merge_answer(*gathered.merger, member, given); !why.empty()) {
      unanswered.push_back({{"name", member.name}, {"address", member.address}, {"reason", why}});
      reasons += "; " + member.text() + ": " + why;
    }
  }
  if (std::optional<Json> whole = gathered.merger->whole()) {
    (*whole)["unanswered"] = std::move(unanswered);
    return json_response(200, line_of(*whole));
  }
  if (reasons.empty() && not_found != nullptr) return passed_response(*not_found);
  const bool may_have_run =
      gathered.is_change && std::ranges::any_of(gathered.answers, [](const auto& given) {
        return !given && is_in_doubt(given.error());
      });
  return problem_of_change(error(may_have_run ? ErrorCode::unreachable : ErrorCode::unavailable,
                                 "no member has answered for the type" + reasons),
                           gathered.target);
}

Handling try_at_home(ShardsApi& shards, const RouteCall& call, std::chrono::milliseconds timeout,
                     const std::function<void()>& ask_here) {
  const Result<std::optional<MemberName>> found = shards.other_home(call.type, call.id);
  if (!found) return call.refuse(found.error());
  const std::optional<MemberName>& other = found.value();
  if (!other) {
    ask_here();
    return wait_for(timeout);
  }
  if (call.asker == Asker::member) {
    return call.refuse(error(ErrorCode::unavailable,
                             "the entity's shard moves, the hosts do not agree on its home yet: try again"));
  }
  const auto done = [deliver = call.deliver, home = *other, is_read = is_read_only(call.request),
                     target = call.request.target](Result<MemberAnswer> given) {
    deliver([given = std::move(given), home, is_read, target] {
      if (given) return passed_response(given.value());
      const Error why = error(given.error().code, "the entity's home is " + home.text() + ", and " +
                                                      given.error().message + ": see 'shoal shard list'");
      return is_read ? problem(why, target) : problem_of_change(why, target);
    });
  };
  shards.call(*other, passed_request(call.request), timeout, done);
  return wait_for(timeout + passing_margin);
}

Handling patient(ShardsApi& shards, Handling handling) {
  if (const auto members = shards.members(); members && !members.value().empty())
    handling.retry_period = move_timeout;
  return handling;
}

// Why a request to the coordinator has no reply.
struct NoReply {
  Response response(const Error& why) const {
    if (!is_change || !is_in_doubt(why)) return problem(why, target);
    constexpr const char* doubt =
        "; the change may count all the same: see 'shoal strategy list' and 'shoal shard list'";
    return problem(504, "in_doubt", why.message + doubt, target);
  }

  std::string target;
  bool is_change = false;
};

Handling try_at_coordinator(ShardsApi& shards, const RouteCall& call, ReadRequest read,
                            std::chrono::milliseconds timeout) {
  CoordinatorApi& host = *shards.coordinator();
  Result<sharding::Request> request = read(call, host);
  if (!request) return call.refuse(request.error());
  Result<std::optional<MemberName>> found = std::optional<MemberName>();
  if (call.asker == Asker::client) found = host.other_coordinator();
  if (!found) return call.refuse(found.error());
  const NoReply no_reply{call.request.target, is_change(request.value())};
  if (const std::optional<MemberName>& other = found.value()) {
    const auto done = [deliver = call.deliver, name = other->text(), no_reply](Result<MemberAnswer> given) {
      deliver([given = std::move(given), name, no_reply] {
        if (given) return passed_response(given.value());
        return no_reply.response(
            error(given.error().code, "the coordinator is " + name + ", and " + given.error().message));
      });
    };
    shards.call(*other, passed_request(call.request), timeout, done);
  } else {
    const auto done = [deliver = call.deliver, no_reply](Result<sharding::Reply> reply) {
      deliver([reply = std::move(reply), no_reply] {
        return reply ? json_response(200, reply_json(reply.value())) : no_reply.response(reply.error());
      });
    };
    host.request(std::move(request).value(), done);
  }
  return wait_for(timeout + passing_margin);
}

}  // namespace

Handling at_coordinator(ShardsApi& shards, const RouteCall& call, ReadRequest read,
                        std::chrono::milliseconds timeout) {
  if (const auto none = query_value(call.target.query, ""); !none) return call.refuse(none.error());
  if (shards.coordinator() == nullptr) {
    return call.refuse(error(ErrorCode::refused,
                             "this host runs alone, so it has all shards and no strategy places them: "
                             "start it with --seed HOST:PORT, or set cluster.seeds, to have a cluster"));
  }
  // Also on the coordinator, so that a request that works today still works when another host is.
  if (call.request.body.size() > member_field_bytes_max) {
    return answer(problem(413, "too_large",
                          "the coordinator takes no body of more than " +
                              std::to_string(member_field_bytes_max) + " bytes: write it without blanks",
                          call.request.target));
  }
  if (!call.deliver) return call.no_capacity();
  return patient(shards, try_at_coordinator(shards, call, read, timeout));
}

Handling at_home(ShardsApi& shards, const RouteCall& call, std::chrono::milliseconds timeout,
                 const std::function<void()>& ask_here) {
  return patient(shards, try_at_home(shards, call, timeout, ask_here));
}

std::shared_ptr<Merger> list_merger(std::string list, std::size_t limit) {
  return std::make_shared<ListMerger>(std::move(list), limit);
}

std::shared_ptr<Merger> alike_merger() { return std::make_shared<AlikeMerger>(); }

std::optional<Handling> gather(ShardsApi& shards, const RouteCall& call, std::shared_ptr<Merger> merger) {
  if (call.asker == Asker::member) return std::nullopt;
  Result<std::vector<MemberName>> members = shards.members();
  if (!members) return call.refuse(members.error());
  const auto gathered = std::make_shared<Gathered>();
  gathered->members = std::move(members).value();
  const std::size_t count = gathered->members.size();
  if (count == 0) return std::nullopt;
  gathered->answers.assign(count, MemberAnswer{});
  gathered->outstanding = count;
  gathered->merger = std::move(merger);
  gathered->target = call.request.target;
  gathered->is_change = !is_read_only(call.request);
  for (std::size_t index = 0; index < count; ++index) {
    const auto done = [gathered, index, deliver = call.deliver](Result<MemberAnswer> given) {
      gathered->answers[index] = std::move(given);
      if (gathered->outstanding.fetch_sub(1) == 1)
        deliver([gathered] { return gathered_response(*gathered); });
    };
    shards.call(gathered->members[index], passed_request(call.request), gather_timeout, done);
  }
  return wait_for(gather_timeout + passing_margin);
}

}  // namespace shoal::management
