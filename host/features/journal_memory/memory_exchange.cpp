#include "host/features/journal_memory/memory_exchange.hpp"

#include <string>

namespace shoal::control {
namespace {

constexpr MemberMethod<management::Nothing, management::Nothing, std::string> memory_call{"journal-memory"};
constexpr std::chrono::milliseconds memory_call_timeout{2'000};
constexpr std::chrono::milliseconds memory_call_retry{200};

}  // namespace

void MemoryExchange::attach(OtherMembers& others) {
  others_ = &others;
  others.serve(memory_call, [this](management::Nothing, management::Nothing, const auto& respond) {
    respond(memory_.encode());
  });
}

void MemoryExchange::poll(Clock::time_point now) {
  if (others_ == nullptr) return;
  const auto view = others_->view();
  std::erase_if(members_, [&view](const auto& entry) { return view->find(entry.first) == nullptr; });
  has_tried_all_ = view->find(view->self) != nullptr;
  for (const host_sharding::ShardingView::Member& each : view->members) {
    if (each.uid == view->self || each.presence != sharding::Presence::reachable) continue;
    std::shared_ptr<Member>& member = members_[each.uid];
    if (member == nullptr) member = std::make_shared<Member>();
    if (!member->is_tried && each.is_up_or_leaving()) has_tried_all_ = false;
    if (member->has_answered || now < member->retry_due) continue;
    member->retry_due = now + memory_call_retry;
    // A member without a journal refuses the call.
    memory_call.call(others_->calls(), name_in(*view, each.uid), {}, {}, memory_call_timeout,
                     [this, member](const Result<std::string>& answer) {
                       if (answer) memory_.merge(answer.value());
                       member->has_answered = answer || answer.error().code != ErrorCode::unavailable;
                       member->is_tried = true;
                     });
  }
}

}  // namespace shoal::control
