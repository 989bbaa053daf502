#include "host/features/expiry/input_exchange.hpp"

#include "host/services/host_parts.hpp"

namespace shoal::control {

namespace {

// Takes a source's name, and answers with InputTimes::encode_own.
constexpr MemberMethod<std::string, management::Nothing, std::string> input_times_call{"input-times"};
constexpr std::chrono::seconds input_times_interval{1};
constexpr std::chrono::seconds input_times_timeout{3};

}  // namespace

InputExchange::InputExchange(OtherMembers& others, const sources::SourceController& sources)
    : others_(others), sources_(sources) {
  others.serve(input_times_call,
               [&sources](const std::string& source, management::Nothing, const auto& respond) {
                 const auto all = sources.input_times();
                 const auto found = all.find(source);
                 respond(found == all.end() ? std::string() : found->second->encode_own());
               });
}

void InputExchange::poll(std::chrono::steady_clock::time_point now) {
  if (now < due_) return;
  due_ = now + input_times_interval;
  const auto view = others_.view();
  for (const auto& source : sources_.input_times()) {
    const auto merge = [times = source.second](const Result<std::string>& answer) {
      if (answer) times->merge(answer.value());
    };
    for (const host_sharding::ShardingView::Member& member : view->members) {
      if (member.uid == view->self || member.presence != sharding::Presence::reachable) continue;
      input_times_call.call(others_.calls(), name_in(*view, member.uid), source.first, {},
                            input_times_timeout, merge);
    }
  }
}

void add_expiry(HostParts& host) {
  if (host.sources == nullptr) return;
  host.features.on_join([&host](OtherMembers& others) {
    auto& exchange = host.features.make<InputExchange>(others, *host.sources);
    host.features.on_poll(std::bind_front(&InputExchange::poll, &exchange));
  });
}

}  // namespace shoal::control
