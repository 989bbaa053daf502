// The entity type `counter` adds up the amounts that it receives, and replies with the sum.

#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

// The messages. In JSON, `add` is {"amount": 2}, and `get` is {} or an empty body.
struct Add {
  std::int64_t amount = 0;
  SHOAL_FIELDS(Add, amount)
};

struct Get {};

struct CopyTo {
  std::string id;
  SHOAL_FIELDS(CopyTo, id)
};

// Each counter is one object. SHOAL_FIELDS lists the members that are saved, displayed, and sent in a reply.
struct Counter {
  std::int64_t count = 0;
  SHOAL_FIELDS(Counter, count)

  void on(shoal::Context&, const Add& add) { count += add.amount; }

  void on(shoal::Context& ctx, const Get&) { ctx.reply(*this); }

  // A tell names the receiver's behaviour, and does not compile unless that type has the message.
  void on(shoal::Context& ctx, const CopyTo& other) const { ctx.tell<Counter>(other.id, Add{count}); }
};

}  // namespace

// Declare each sink that a handler emits to with `.emits("NAME")`, so that a plan without it is refused.
SHOAL_MODULE("counter", "1.0.0",
             shoal::entity<Counter>("counter")
                 .on<Add, void>("add", shoal::json)  // the message's struct, and that of its reply
                 .on<CopyTo, void>("copy-to", shoal::json)
                 .on<Get, Counter>("get", shoal::json))
