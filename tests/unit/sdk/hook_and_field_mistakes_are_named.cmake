# Goal: a hook with a wrong signature, or an unsupported field, gives exactly one error that names the fix.
# Method: the compiler checks the syntax of one source with all mistakes, and with the correct forms.
set(source ${CMAKE_CURRENT_BINARY_DIR}/hook_and_field_mistakes_are_named.cpp)
file(WRITE ${source} [[
#include <variant>
#include "shoal/module.hpp"
using namespace shoal;
#define HOOK(Name, ...) struct Name { __VA_ARGS__ }; constexpr auto type_##Name = entity<Name>("entity");
#define SHARED(Name, ...) \
  struct Name { explicit Name(const Config&); __VA_ARGS__ }; constexpr auto shared_##Name = shared<Name>();

HOOK(AdmitNotStatic, Admission admit(const Record&);)
HOOK(AdmitReturningBool, static bool admit(const Record&);)
HOOK(ConfigureNotStatic, int configure(const Config&);)
HOOK(StopWithoutReason, void on_stop(Context&);)
HOOK(StopPrivate, private: void on_stop(Context&, StopReason);)
HOOK(ReplyNotConst, void on_reply(Context&, Reply&);)
HOOK(TimerOverloaded, void on_timer(Context&); void on_timer(const Timer&);)
HOOK(TimeoutWithoutContext, void on_receive_timeout();)
HOOK(AlarmWithTimer, void on_alarm(Context&, const Timer&);)
HOOK(TombstoneNotConst, void on(Context&, Tombstone&);)
struct Final final { void on_reminder(Context&); };
constexpr auto type_final = entity<Final>("entity");
SHARED(Quiescing, void quiesce(int);)
SHARED(HalfAStore, void start_offsets(std::string_view, std::string_view, std::span<PartitionOffset>);)

HOOK(Correct, static int configure(const Config&); static Admission admit(const Record&, int);
     void on_stop(Context&, StopReason); void on(Context&, const Tombstone&);)
HOOK(NoHooks, bool admit = false; void on(Context&, auto&);)

struct Defined {  // as with MSGPACK_DEFINE
  int number;
  void msgpack_unpack(int);
};
constexpr auto type_defined = entity<Defined>("entity");
const std::string without_header = encode(raw, Defined{}), as_field = encode(raw, std::vector<Defined>{});

struct Odd {
  char* pointers[2];
  int first, second;
  std::variant<int, long> either;
  SHOAL_FIELDS(Odd, either, pointers, first, (second, "first"))
  void on(Context&, const Raw&) {}
};
inline constexpr Codec text{SHOAL_CODEC_JSON, "text", raw.encode, raw.decode};
SHOAL_MODULE("odd", "1", entity<Odd>("odd").on<Raw>("any", text))
]])
execute_process(COMMAND ${COMPILER} -std=c++20 -fsyntax-only -I ${SDK}/include ${source}
                ERROR_VARIABLE errors)

function(expect count pattern)
  string(REGEX MATCHALL "error: [^\n]*${pattern}" found "${errors}")
  list(LENGTH found found_count)
  if(NOT found_count EQUAL count)
    message(FATAL_ERROR "'${pattern}' was reported ${found_count} times, not ${count}: ${errors}")
  endif()
endfunction()
foreach(hook admit on_stop)
  expect(2 "${hook} has the wrong signature")
endforeach()
foreach(hook configure on_reply on_timer on_receive_timeout on_reminder on_alarm quiesce released)
  expect(1 "${hook} has the wrong signature")
endforeach()
expect(1 "void on.shoal::Context&, shoal::Tombstone")
expect(1 "unsupported field type")
expect(1 "have the same name")
expect(1 "wrap one of them in a struct")
expect(1 "MSGPACK_DEFINE cannot describe a state")
expect(1 "MSGPACK_DEFINE can only be a whole message")
expect(1 "MSGPACK_DEFINE needs #include")
expect(19 "")
