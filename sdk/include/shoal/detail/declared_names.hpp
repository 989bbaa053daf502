#pragma once
// Detects that a class declares the name of an optional hook, whatever its signature or access. The SDK uses
// this to reject hooks that it would otherwise never call.

#include <type_traits>

namespace shoal::detail {

struct HookNames {
  int configure, admit, on_reply, on_timer, on_receive_timeout, on_reminder, on_alarm, on_stop, quiesce,
      start_offsets, lost;
};

// A name is ambiguous here exactly if T declares it too.
template <class T>
struct WithHookNames : T, HookNames {};

// A final class cannot be probed like that, so only its public functions without overloads are detected. A
// data member with a hook's name is not a hook.
// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are names, not expressions
#define SHOAL_DETAIL_DECLARES(Concept, name)                                                          \
  template <class T>                                                                                  \
  concept Concept =                                                                                   \
      (std::is_class_v<T> &&                                                                          \
       (requires { &T::name; } || (!std::is_final_v<T> && !requires { &WithHookNames<T>::name; })) && \
       !requires { requires std::is_member_object_pointer_v<decltype(&T::name)>; })
// NOLINTEND(bugprone-macro-parentheses)

SHOAL_DETAIL_DECLARES(DeclaresConfigure, configure);
SHOAL_DETAIL_DECLARES(DeclaresAdmit, admit);
SHOAL_DETAIL_DECLARES(DeclaresOnReply, on_reply);
SHOAL_DETAIL_DECLARES(DeclaresOnTimer, on_timer);
SHOAL_DETAIL_DECLARES(DeclaresOnReceiveTimeout, on_receive_timeout);
SHOAL_DETAIL_DECLARES(DeclaresOnReminder, on_reminder);
SHOAL_DETAIL_DECLARES(DeclaresOnAlarm, on_alarm);
SHOAL_DETAIL_DECLARES(DeclaresOnStop, on_stop);
SHOAL_DETAIL_DECLARES(DeclaresQuiesce, quiesce);
SHOAL_DETAIL_DECLARES(DeclaresStartOffsets, start_offsets);
SHOAL_DETAIL_DECLARES(DeclaresLost, lost);

#undef SHOAL_DETAIL_DECLARES

}  // namespace shoal::detail
