# Goal: a callback that would change a copy does not compile, a misspelt field gives a short error, and a
# struct can have 256 fields. Method: the compiler checks the syntax of sources.
function(compile text)
  set(source ${CMAKE_CURRENT_BINARY_DIR}/callback_and_name_mistakes_are_named.cpp)
  file(WRITE ${source} "#include \"shoal/json.hpp\"\n#include \"shoal/shoal.hpp\"\n${text}")
  execute_process(COMMAND ${COMPILER} -std=c++20 -fsyntax-only -I ${SDK}/include ${source}
                  ERROR_VARIABLE errors)
  set(errors "${errors}" PARENT_SCOPE)
endfunction()

compile([[
#include "shoal/rows.hpp"
#include "shoal/windows.hpp"
void add_one(int& number);
void add_to_copy(int number);
void change(shoal::Context& ctx, shoal::Windows<int>& hours, shoal::Map<int, int>& sums) {
  hours.add(ctx, [](int sum) { ++sum; });
  hours.add(ctx, [](auto sum) { ++sum; });
  hours.add(ctx, add_to_copy);
  sums.update(ctx, 1, [](const int& sum) { return sum + 1; });

  hours.add(ctx, [](int& sum) mutable noexcept { ++sum; });
  hours.add(ctx, [](auto& sum) { ++sum; });
  sums.update(ctx, 1, [](auto&& sum) { ++sum; });
  sums.update(ctx, 1, add_one);
}
]])
string(REGEX MATCHALL "error: " all "${errors}")
string(REGEX MATCHALL "error: [^\n]*only a copy" named "${errors}")
list(LENGTH all all_count)
list(LENGTH named named_count)
if(NOT all_count EQUAL 4 OR NOT named_count EQUAL 4)
  message(FATAL_ERROR "four callbacks should be named: ${errors}")
endif()

function(compile_module members fields)
  compile("struct Wide { int ${members}; SHOAL_FIELDS(Wide, ${fields})
                         void on(shoal::Context&, const Wide&) {} };
           SHOAL_MODULE(\"wide\", \"1\", shoal::entity<Wide>(\"wide\").on<Wide>(\"set\", shoal::json))")
  set(errors "${errors}" PARENT_SCOPE)
endfunction()

compile_module("first, second" "first, secnod")
string(REGEX MATCHALL "\n" lines "${errors}")
list(LENGTH lines line_count)
if(NOT errors MATCHES "error: [^\n]*secnod" OR line_count GREATER 40)
  message(FATAL_ERROR "a misspelt field gives ${line_count} lines: ${errors}")
endif()

set(fields field_1)
foreach(number RANGE 2 256)
  string(APPEND fields ", field_${number}")
endforeach()
compile_module("${fields}" "${fields}")
if(errors)
  message(FATAL_ERROR "256 fields do not compile: ${errors}")
endif()
