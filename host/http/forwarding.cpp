#include "host/http/forwarding.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <utility>

#include "host/api/coordinator_api.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/percent.hpp"
#include "host/api/problem_document.hpp"
#include "host/http/audit.hpp"
#include "host/http/member_wire.hpp"
#include "host/http/problem.hpp"

namespace shoal::management {
namespace {

// A member call times out before its request does, so that the error can name the member.
constexpr std::chrono::milliseconds forwarding_margin{5'000};

// HEAD is forwarded as GET, because its response must give the length of the body.
MemberRequest forwarded_request(const RouteCall& call) {
  if (call.context.operation->method == Method::get) return {"GET", call.request.target};
  return {call.request.method, call.request.target, call.request.body,
          call.request.audit ? describe_caller(call.request) : ""};
}

Response forwarded_response(const MemberAnswer& reply, std::string_view content_type = "application/json") {
  Response response = json_response(reply.status, reply.body);
  response.content_type = reply.status >= 400 ? "application/problem+json" : content_type;
  if (reply.body.empty()) response.content_type.clear();
  return response;
}

Handling forward(ShardsApi& shards, const RouteCall& call, const MemberName& member,
                 const std::function<Response(const Error&)>& failure) {
  shards.call(member, forwarded_request(call), call.timeout,
              [deliver = call.context.deliver, type = call.context.operation->content_type,
               failure](Result<MemberAnswer> reply) {
                deliver([reply = std::move(reply), type, failure] {
                  return reply ? forwarded_response(reply.value(), type) : failure(reply.error());
                });
              });
  return wait_for(call.timeout + forwarding_margin);
}

Handling try_at_home(ShardsApi& shards, const RouteCall& call, const Result<std::optional<MemberName>>& found,
                     const RunHere& run_here) {
  if (!found) return call.refuse(found.error());
  const std::optional<MemberName>& home = found.value();
  if (!home) return run_here();
  if (call.asker == Asker::member) {
    return call.refuse(
        error(ErrorCode::unavailable,
              "the entity's shard is moving, and the hosts do not agree on its owner yet: retry"));
  }
  return forward(
      shards, call, *home,
      [name = home->text(), access = call.context.access, target = call.request.target](const Error& cause) {
        const Error named =
            error(cause.code, "the entity's home is {}, and {}: see 'shoal shard list'", name, cause.message);
        return access == Access::read ? problem(named, target) : problem_of_change(named, target);
      });
}

Handling try_at_coordinator(ShardsApi& shards, const RouteCall& call, const RunHere& run_here) {
  Result<std::optional<MemberName>> found = std::optional<MemberName>();
  if (call.asker == Asker::client) found = shards.coordinator()->other_coordinator();
  if (!found) return call.refuse(found.error());
  const std::optional<MemberName>& coordinator = found.value();
  if (!coordinator) {
    Handling handling = run_here();
    handling.timeout += forwarding_margin;
    return handling;
  }
  return forward(
      shards, call, *coordinator, [name = coordinator->text(), context = call.context](const Error& cause) {
        return context.failure(error(cause.code, "the coordinator is {}, and {}", name, cause.message));
      });
}

Handling with_retries(ShardsApi& shards, Handling handling) {
  if (const auto members = shards.members(); members && !members.value().empty())
    handling.retry_period = move_timeout;
  return handling;
}

// A list reply whose items are JSON text: either an id, or an object with one.
struct AnyList {
  std::string_view list_name;
  std::string type{};
  std::vector<std::string> items{};
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, AnyList& list) {
  fields.add("type", list.type);
  fields.add(list.list_name, list.items).json();
  fields.add("truncated", list.is_truncated);
  add_unanswered(fields, list.unanswered);
}

Result<std::string> id_of_item(std::string_view item) {
  EntityPath entity;
  SHOAL_TRYV(read_reply(item, item.starts_with('{') ? value_of(entity) : value_of(entity.id)));
  return percent_decode_leniently(entity.id);
}

class ListMerger : public Merger {
 public:
  ListMerger(std::string_view list, std::size_t limit) : merged_{list}, limit_(limit) {}

  Result<void> add(const MemberName&, std::string_view reply) override {
    AnyList part{merged_.list_name};
    SHOAL_TRYV(read_reply(reply, value_of(part)));
    if (part.type.empty())
      return error(ErrorCode::invalid_argument, "the reply does not name an entity type");
    merged_.type = part.type;
    merged_.is_truncated = merged_.is_truncated || part.is_truncated;
    for (std::string& item : part.items) {
      SHOAL_TRY(id, id_of_item(item));
      items_.emplace(std::move(id), std::move(item));
      if (items_.size() <= limit_) continue;
      items_.erase(std::prev(items_.end()));
      merged_.is_truncated = true;
    }
    return success();
  }

  std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) override {
    if (merged_.type.empty()) return std::nullopt;
    for (auto& [id, item] : items_) merged_.items.push_back(std::move(item));
    merged_.unanswered = std::move(unanswered);
    return write_json(value_of(merged_));
  }

 private:
  AnyList merged_;
  std::size_t limit_;
  std::map<std::string, std::string> items_;  // by decoded id
};

class FirstReplyMerger : public Merger {
 public:
  Result<void> add(const MemberName&, std::string_view reply) override {
    SHOAL_TRY(members, json_members(reply));
    if (open_object_) return success();
    std::string text = "{";
    for (const JsonMember& member : members) {
      if (member.name != "unanswered")
        text += fmt::format("{}:{},", write_json(value_of(member.name)), member.value);
    }
    open_object_ = std::move(text);
    return success();
  }

  std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) override {
    if (!open_object_) return std::nullopt;
    return fmt::format("{}\"unanswered\":{}}}", *open_object_, write_json(value_of(unanswered)));
  }

 private:
  std::optional<std::string> open_object_;  // lacks its last member and the closing brace
};

// The last call to finish hands this to the management thread.
struct Gathered {
  std::vector<MemberName> members;
  std::vector<Result<MemberAnswer>> answers;  // by member
  std::atomic<std::size_t> outstanding{0};
  std::shared_ptr<Merger> merger;
  std::string target;
  Access access = Access::read;
};

// Returns why the member's reply is missing from the result, or an empty string.
std::string merge_answer(Merger& merger, const MemberName& member, const Result<MemberAnswer>& reply) {
  if (!reply) return reply.error().message;
  if (reply.value().status == 200) {
    if (merger.add(member, reply.value().body)) return "";
  } else if (const auto refusal = read_reply<Problem>(reply.value().body);
             refusal && !refusal.value().detail.empty()) {
    return refusal.value().detail;
  }
  return "its reply cannot be read: run compatible versions on all hosts";
}

Response gathered_response(const Gathered& gathered) {
  std::vector<UnansweredMember> unanswered;
  std::string reasons;
  const MemberAnswer* not_found = nullptr;
  for (std::size_t index = 0; index < gathered.members.size(); ++index) {
    const MemberName& member = gathered.members[index];
    const Result<MemberAnswer>& reply = gathered.answers[index];
    if (reply && reply.value().status == 404) {
      not_found = &reply.value();
    } else if (const std::string why = merge_answer(*gathered.merger, member, reply); !why.empty()) {
      unanswered.push_back({member.name, member.address, why});
      reasons += fmt::format("; {}: {}", member.text(), why);
    }
  }
  if (const std::optional<std::string> merged = gathered.merger->merged(std::move(unanswered)))
    return json_response(200, *merged + "\n");
  if (reasons.empty() && not_found != nullptr) return forwarded_response(*not_found);
  const bool may_have_run =
      gathered.access == Access::change && std::ranges::any_of(gathered.answers, [](const auto& reply) {
        return !reply && is_in_doubt(reply.error());
      });
  return problem_of_change(error(may_have_run ? ErrorCode::unreachable : ErrorCode::unavailable,
                                 "no member with this type replied{}", reasons),
                           gathered.target);
}

}  // namespace

Handling at_home(ShardsApi& shards, const RouteCall& call, const EntityPath& entity,
                 const RunHere& run_here) {
  if (!call.context.deliver) return call.no_capacity();
  return with_retries(shards, try_at_home(shards, call, shards.other_home(entity.type, entity.id), run_here));
}

Handling at_shard_home(ShardsApi& shards, const RouteCall& call, const std::string& type, std::uint32_t shard,
                       const RunHere& run_here) {
  if (!call.context.deliver) return call.no_capacity();
  return with_retries(shards, try_at_home(shards, call, shards.other_home_of_shard(type, shard), run_here));
}

Handling at_coordinator(ShardsApi& shards, const RouteCall& call, const RunHere& run_here) {
  if (shards.coordinator() == nullptr) {
    return call.refuse(error(ErrorCode::refused,
                             "this host runs alone, so it has all shards and uses no strategy: to form a "
                             "cluster, start it with --seed HOST:PORT or set cluster.seeds"));
  }
  // The coordinator enforces the limit too, so that a request does not depend on which host receives it.
  if (call.request.body.size() > member_field_bytes_max) {
    return answer(
        problem(413, "too_large",
                fmt::format("the coordinator accepts bodies of at most {} bytes: remove the whitespace",
                            member_field_bytes_max),
                call.request.target));
  }
  if (!call.context.deliver) return call.no_capacity();
  return with_retries(shards, try_at_coordinator(shards, call, run_here));
}

std::shared_ptr<Merger> list_merger(std::string_view list, std::size_t limit) {
  return std::make_shared<ListMerger>(list, limit);
}

std::shared_ptr<Merger> first_reply_merger() { return std::make_shared<FirstReplyMerger>(); }

Handling at_all_members(ShardsApi& shards, const RouteCall& call, std::shared_ptr<Merger> merger,
                        const RunHere& run_here, std::chrono::milliseconds timeout) {
  if (!call.context.deliver) return call.no_capacity();
  if (call.asker == Asker::member) return run_here();
  Result<std::vector<MemberName>> members = shards.members();
  if (!members) return call.refuse(members.error());
  const std::size_t count = members.value().size();
  if (count == 0) return run_here();
  const auto gathered = std::make_shared<Gathered>();
  gathered->members = std::move(members).value();
  gathered->answers.assign(count, MemberAnswer{});
  gathered->outstanding = count;
  gathered->merger = std::move(merger);
  gathered->target = call.request.target;
  gathered->access = call.context.access;
  for (std::size_t index = 0; index < count; ++index) {
    const auto done = [gathered, index, deliver = call.context.deliver](Result<MemberAnswer> reply) {
      gathered->answers[index] = std::move(reply);
      if (gathered->outstanding.fetch_sub(1) == 1)
        deliver([gathered] { return gathered_response(*gathered); });
    };
    shards.call(gathered->members[index], forwarded_request(call), timeout, done);
  }
  return wait_for(timeout + forwarding_margin);
}

}  // namespace shoal::management
