// The handler for GET /v1/why, which merges what each member knows.

#include "host/api/why.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/features/diagnostics/routes/diagnostics_routes.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::management {
namespace {

constexpr std::chrono::milliseconds why_timeout{1'000};

std::string summary_of(const Why& why) {
  if (!why.issues.empty()) {
    const std::size_t more = why.issues.size() - 1;
    return fmt::format("{}: {}{}", why.issues.front().message, why.issues.front().cause,
                       more == 0 ? "" : fmt::format(" (and {} more issue{})", more, more == 1 ? "" : "s"));
  }
  if (why.unanswered.empty()) {
    if (why.is_found == false) return why.about + " was not found";
    if (!why.paused_sources.empty())
      return fmt::format("paused: {0}; to continue, run 'shoal source resume {0}'",
                         fmt::join(why.paused_sources, " "));
    return why.about.empty() ? "nothing is wrong" : "nothing is wrong with " + why.about;
  }
  const std::size_t more = why.unanswered.size() - 1;
  return fmt::format("{} {} not answer, and the other members report no issue", why.unanswered.front().name,
                     more == 0 ? "does" : fmt::format("and {} more do", more));
}

Why summarized(Why why) {
  sort_worst_first(why.issues);
  why.summary = summary_of(why);
  return why;
}

class WhyMerger : public Merger {
 public:
  Result<void> add(const MemberName&, std::string_view reply) override {
    SHOAL_TRY(part, read_reply<Why>(reply));
    if (!merged_) merged_ = Why{part.about};
    // A member without the source takes a partition for the shard of the same name.
    merged_->kind = std::max(merged_->kind, part.kind);
    for (Fact& fact : part.facts) {
      if (std::ranges::count(merged_->facts, fact) == 0) merged_->facts.push_back(std::move(fact));
    }
    for (std::string& source : part.paused_sources) {
      if (std::ranges::count(merged_->paused_sources, source) == 0)
        merged_->paused_sources.push_back(std::move(source));
    }
    merged_->is_found = std::max(merged_->is_found, part.is_found);  // a local type has a shard on each host
    merged_->event_time.merge(part.event_time);
    std::ranges::move(part.issues, std::back_inserter(merged_->issues));
    return success();
  }

  std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) override {
    if (!merged_) return std::nullopt;
    merged_->unanswered = std::move(unanswered);
    return write_json(value_of(summarized(std::move(*merged_))));
  }

 private:
  std::optional<Why> merged_;
};

}  // namespace

void add_why_route(RouteTable& routes, const Async<Why, std::string>& explain) {
  routes.begin_section(Section::health);
  routes.add_plain(endpoints::why, [&routes, explain](const WhyQuery& query, const RouteCall& call) {
    if (!call.context.deliver) return call.no_capacity();
    const auto run_here = [&] {
      explain(query.about, Responder<Why>(call).with<Why>(summarized));
      return wait_for(call.timeout);
    };
    // A host that has not joined its cluster explains that by itself.
    if (!routes.shards().members()) return run_here();
    return at_all_members(routes.shards(), call, std::make_shared<WhyMerger>(), run_here, why_timeout);
  });
}

}  // namespace shoal::management
