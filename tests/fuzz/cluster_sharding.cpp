// Messages of sharding as they come off the wire, each behind its size as two bytes. What decodes reads back,
// and a host takes any series of them, as a coordinator and as a member.
#include "cluster/sharding/protocol/wire.hpp"
#include "cluster/sharding/sharding.hpp"
#include "target.hpp"
#include "tests/unit/cluster/sharding/samples.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  using namespace sharding;
  Members members;
  members.set(1, cluster::MemberState::up);
  members.set(2, cluster::MemberState::up);
  Sharding host(Uid{1}, {});
  host.follow(members.view(), 0);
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
    outputs.clear();
    host.step({now_ms += 1'500, 0}, outputs);
    for (const ShardCommand& order : outputs.shards) {
      if (order.kind == ShardCommand::Kind::close) host.region().closed(order.key, "");
    }
  }
  host.issues(now_ms);
}

}  // namespace shoal::fuzz
