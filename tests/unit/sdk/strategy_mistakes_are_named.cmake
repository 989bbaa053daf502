# Goal: a module of strategies that cannot work does not compile, and the error says why.
# Method: the compiler looks at one source with all the mistakes.
set(source ${CMAKE_CURRENT_BINARY_DIR}/strategy_mistakes_are_named.cpp)
file(WRITE ${source} [[
#include "shoal/allocation.hpp"

struct Good {
  void plan(shoal::Allocation&) const {}
};
struct Remembers {
  void plan(shoal::Allocation&) {}
};
struct Entity {
  void on(shoal::Context&, const shoal::Raw&) {}
};
struct Shared {
  explicit Shared(const shoal::Config&) {}
};
using shoal::detail::define_module;
constexpr auto good = shoal::strategy<Good>("good");
constexpr auto remembers = shoal::strategy<Remembers>("remembers");
constexpr auto twice = define_module("twice", "1", good, good);
constexpr auto shares = define_module("shares", "1", shoal::shared<Shared>(), good);
SHOAL_MODULE("both", "1", shoal::entity<Entity>("entity").on<shoal::Raw>("any", shoal::raw), good)
]])
execute_process(COMMAND ${COMPILER} -std=c++20 -fsyntax-only -I ${SDK}/include ${source}
                ERROR_VARIABLE errors)
foreach(expected "entity types or strategies, not both" "it must not keep state between calls"
                 "strategies of the module have the same name" "shoal::shared is for entity types")
  if(NOT errors MATCHES "${expected}")
    message(FATAL_ERROR "the compiler has not said '${expected}': ${errors}")
  endif()
endforeach()
