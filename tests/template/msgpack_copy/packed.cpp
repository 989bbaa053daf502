// A module that uses both the SDK's MessagePack codec and msgpack-cxx itself.
#include "shoal/msgpack_define.hpp"
#include "shoal/shoal.hpp"

#ifdef BOOST_PP_STRINGIZE
#error "msgpack-cxx must not need Boost"
#endif

struct Add {
  int amount = 0;
  MSGPACK_DEFINE_MAP(amount)
};

struct Sum {
  int sum = 0;
  SHOAL_FIELDS(Sum, sum)
  void on(shoal::Context&, const Add& add) { sum += add.amount; }
};

SHOAL_MODULE("packed", "1.0.0", shoal::entity<Sum>("sum").on<Add>("add", shoal::msgpack))
