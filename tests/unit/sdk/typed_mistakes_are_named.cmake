# Goal: each mistake in a typed tell, ask, reply or reminder gives exactly one error, which names it.
# Method: the compiler checks the syntax of a module with planted mistakes, and its errors are compared.
function(expect_errors calls declarations)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/typed_mistakes_are_named.cpp)
  file(WRITE ${source} [[
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
using namespace std::chrono_literals;
struct Arrived {};
struct Left {};
struct Get {};
struct Expire {};
struct Count { int parcels = 0; SHOAL_FIELDS(Count, parcels) };
struct Unloaded { void on(shoal::Context&, const Get&) {} };
struct Shared {
  static constexpr auto protocol = shoal::protocol("shared").on<Arrived>("arrived", shoal::json);
};
struct Depot {
  void on(shoal::Context&, const Arrived&) {}
  Count on(shoal::Context&, const Get&) { return {}; }
};
struct Parcel {
  void counted(shoal::Context&, const shoal::Answer<Count>&) {}
  void named(shoal::Context&, const shoal::Answer<std::string>&) {}
  void noted(shoal::Context&, const shoal::Answer<Count>&, const Count&) {}
  void forgotten(shoal::Context&, const shoal::Answer<Count>&) {}
  void untyped(shoal::Context&, const Count&) {}
  void on(shoal::Context&, const Expire&) {}
  void on(shoal::Context& ctx, const Get&) {
    ctx.ask<Depot, &Parcel::counted>("a", Get{});
]] "${calls}" [[
  }
};
SHOAL_MODULE("parcels", "1",
             shoal::entity<Depot>("depot").on<Arrived, void>("arrived", shoal::json)
                 .on<Get>("get", shoal::json),
             shoal::entity<Parcel>("parcel").on<Get>("get", shoal::json).reminder<Expire>("expire")
                 .on_reply<&Parcel::counted>("counted").on_reply<&Parcel::named>("named")
                 .on_reply<&Parcel::noted>("noted")
]] "${declarations})")
  execute_process(COMMAND ${COMPILER} -std=c++20 -fsyntax-only -I ${SDK}/include ${source}
                  ERROR_VARIABLE errors)
  string(REGEX MATCHALL "error: [^\n]*" lines "${errors}")
  list(LENGTH lines count)
  list(LENGTH ARGN wanted)
  if(NOT count EQUAL wanted)
    message(FATAL_ERROR "${count} errors instead of ${wanted}: ${errors}")
  endif()
  foreach(words IN LISTS ARGN)
    if(NOT lines MATCHES "${words}")
      message(FATAL_ERROR "no error says '${words}': ${errors}")
    endif()
  endforeach()
endfunction()

expect_errors([[
    ctx.tell<Depot>("a", Left{});
    ctx.tell<Shared>("a", Get{});
    ctx.forward<Shared>("a", Left{});
    ctx.tell<Unloaded>("a", Get{});
    ctx.tell<Depot>(Arrived{});
    ctx.ask<Depot, &Parcel::counted>("a", Expire{});
    ctx.ask<Depot, &Parcel::named>("a", Get{});
    ctx.ask<Depot, &Parcel::counted>("a", Arrived{});
    ctx.ask<Depot, &Parcel::forgotten>("a", Get{});
    ctx.ask<Depot, &Parcel::noted>("a", Get{}, {}, Left{});
    ctx.tell<Depot, &Parcel::counted>("a", Arrived{}, {}, {});
    ctx.remind<Parcel>("late", 1h, Left{});
]] ""
  "does not handle this message" "does not handle this message" "does not handle this message"
  "the receiver is unknown" "needs the receiver's id" "does not handle this message"
  "does not match the reply" "does not match the reply" "handler is not declared"
  "type of the handler's third parameter" "a receipt has no value" "does not handle this reminder")
expect_errors("" [[, shoal::entity<Depot>("other").on<Get, int>("get", shoal::json)]]
  "returns another type than the reply" "implements one type")
expect_errors([[ctx.ask<Depot, &Parcel::untyped>("a", Get{});]] [[.on_reply<&Parcel::untyped>("untyped")]]
  "must be a member of the behaviour")
