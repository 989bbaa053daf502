// Messages of sharding as they come off the wire, each behind its size as two bytes. What decodes reads back,
// and a host takes any series of them, as a coordinator and as a member.
#include "cluster/sharding/protocol/wire.hpp"
#include "cluster/sharding/sharding.hpp"
#include "target.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::fuzz {

namespace {

template <bool has_arbiter>
void run_host(std::string_view input) {
  using namespace sharding;
  Members members;
  members.set(1, cluster::MemberState::up);
  members.set(2, cluster::MemberState::up);
  Config config;
  MembersView view = members.view();
  config.has_journal = view.downs_by_journal = has_arbiter;
  if (has_arbiter) config.identity = {"shoal", "", "a", "a:1"};
  Sharding host(Uid{1}, config);
  host.follow(view, 0);
  require(host.offer({{cars, cars_spec(3, Durability::none), "", 1}}).has_value(), "the offer is taken");
  Outputs outputs;
  std::int64_t now_ms = 0;
  host.step({}, outputs);
  for (int count = 0; count < 8 && !input.empty(); ++count) {
    std::size_t size = take_byte(input);
    size |= std::size_t{take_byte(input)} << 8;
    size = std::min(size, input.size());
    const auto message = decode(input.substr(0, size));
    input.remove_prefix(size);
    if (!message) continue;
    const auto again = decode(encode(message.value()));
    require(again && again.value() == message.value(), "what was read reads back");
    const Result<void> taken = host.receive(Uid{2}, message.value(), now_ms);
    require(taken || !taken.error().message.empty(), "what is refused is refused with a reason");
    if (outputs.reads_log) host.log_read(LogContents{{1, size}, Uid{2}, {encode(message.value())}}, now_ms);
    outputs.clear();
    host.step({now_ms += 1'500, 0}, outputs);
    for (const ShardCommand& order : outputs.shards) {
      if (order.kind == ShardCommand::Kind::close) host.region().closed(order.key, "");
    }
  }
  host.issues(now_ms);
}

}  // namespace

void run(std::string_view input) {
  run_host<false>(input);
  run_host<true>(input);
}

}  // namespace shoal::fuzz
