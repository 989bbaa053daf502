# Goal: a type whose messages have several codecs compiles only where its state's codec is named.
# Method: the compiler looks at three modules that differ in that.
set(source ${CMAKE_CURRENT_BINARY_DIR}/state_codec_is_named.cpp)
file(WRITE ${source} [[
#include "shoal/shoal.hpp"

inline constexpr shoal::Codec text{SHOAL_CODEC_JSON, "text", shoal::raw.encode, shoal::raw.decode};
struct Word {
  std::string_view text;
};
struct Entity {
  int words = 0;
  SHOAL_FIELDS(Entity, words)
  void on(shoal::Context&, const Word&) { ++words; }
};
SHOAL_MODULE("words", "1.0.0",
             shoal::entity<Entity>("entity").on<Word>("first", FIRST).on<Word>("second", text) STATE)
]])

function(compile result errors)
  execute_process(COMMAND ${COMPILER} -std=c++20 -fsyntax-only -I ${SDK}/include ${ARGN} ${source}
                  RESULT_VARIABLE code ERROR_VARIABLE text)
  set(${result} ${code} PARENT_SCOPE)
  set(${errors} "${text}" PARENT_SCOPE)
endfunction()

compile(refused errors -DFIRST=shoal::raw -DSTATE=)
if(refused EQUAL 0 OR NOT errors MATCHES "choose one for its saved state with .state\\(codec\\)")
  message(FATAL_ERROR "a state without a codec of its own is not refused by name: ${errors}")
endif()
foreach(options "-DFIRST=shoal::raw;-DSTATE=.state(text)" "-DFIRST=text;-DSTATE=")
  compile(code errors ${options})
  if(NOT code EQUAL 0)
    message(FATAL_ERROR "${options} does not compile: ${errors}")
  endif()
endforeach()
