// A flow that tells each of twelve types a message of its own, with TYPED or by name. With MEASURE, it is a
// program that prints the nanoseconds of one tell to a host that drops it.

#include <chrono>
#include <cstdio>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

template <int number>
struct Arrived {
  std::int64_t item = 0;
  SHOAL_FIELDS(Arrived, item)
};

template <int number>
struct Depot {
  std::int64_t last = 0;
  SHOAL_FIELDS(Depot, last)

  void on(shoal::Context&, const Arrived<number>& arrived) { last = arrived.item; }
};

#ifdef TYPED
#define TELL(number) ctx.tell<Depot<number>>(ctx.id(), Arrived<number>{scan.item})
#else
#define TELL(number) ctx.tell({"depot" #number, ctx.id()}, "arrived", Arrived<number>{scan.item})
#endif
#define DEPOT(number) \
  shoal::entity<Depot<number>>("depot" #number).on<Arrived<number>>("arrived", shoal::json)
#define EACH(call) \
  call(0), call(1), call(2), call(3), call(4), call(5), call(6), call(7), call(8), call(9), call(10), call(11)

struct Scanner {
  [[gnu::noinline]] void on(shoal::Context& ctx, const Arrived<-1>& scan) const { EACH(TELL); }
};

}  // namespace

SHOAL_MODULE("depots", "1", shoal::entity<Scanner>("scanner").on<Arrived<-1>>("scan", shoal::json),
             EACH(DEPOT))

#ifdef MEASURE
int main() {
  constexpr std::int64_t turns = 1'000'000;
  static std::int64_t tells = 0;
  shoal_effects effects{};
  effects.tell = [](const shoal_turn*, const shoal_message* message) -> shoal_status {
    tells += message->body.size > 0 && message->codec == SHOAL_CODEC_JSON;
    return SHOAL_STATUS_OK;
  };
  shoal_turn turn{};
  turn.effects = &effects;
  turn.entity_id = shoal::detail::to_abi("leeds");
  shoal::detail::TypeInfo type;
  type.codec = &shoal::json;
  const auto start = std::chrono::steady_clock::now();
  for (std::int64_t item = 0; item < turns; ++item) {
    shoal::Context ctx(turn, type);
    Scanner{}.on(ctx, {item});
  }
  const std::chrono::duration<double, std::nano> elapsed = std::chrono::steady_clock::now() - start;
  std::printf("%f\n", elapsed.count() / static_cast<double>(tells));
  return tells == 12 * turns ? 0 : 1;
}
#endif
