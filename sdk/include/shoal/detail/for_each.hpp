#pragma once
// SHOAL_DETAIL_FOR_EACH(macro, context, a, b, …) expands to macro(context, a), macro(context, b), … for up to
// 256 arguments. The preprocessor cannot recurse, so the nested EXPAND macros force repeated rescans, each of
// which expands four arguments.

// Otherwise g++ prints every rescan after an error in an argument.
#if defined(__GNUC__) && !defined(__clang__) && __INCLUDE_LEVEL__ > 0
#pragma GCC system_header
#endif

#define SHOAL_DETAIL_PARENTHESES ()

#define SHOAL_DETAIL_EXPAND(...) \
  SHOAL_DETAIL_EXPAND_3(SHOAL_DETAIL_EXPAND_3(SHOAL_DETAIL_EXPAND_3(__VA_ARGS__)))
#define SHOAL_DETAIL_EXPAND_3(...) \
  SHOAL_DETAIL_EXPAND_2(SHOAL_DETAIL_EXPAND_2(SHOAL_DETAIL_EXPAND_2(__VA_ARGS__)))
#define SHOAL_DETAIL_EXPAND_2(...) \
  SHOAL_DETAIL_EXPAND_1(SHOAL_DETAIL_EXPAND_1(SHOAL_DETAIL_EXPAND_1(__VA_ARGS__)))
#define SHOAL_DETAIL_EXPAND_1(...) \
  SHOAL_DETAIL_EXPAND_0(SHOAL_DETAIL_EXPAND_0(SHOAL_DETAIL_EXPAND_0(__VA_ARGS__)))
#define SHOAL_DETAIL_EXPAND_0(...) __VA_ARGS__

#define SHOAL_DETAIL_FOR_EACH(macro, context, ...) \
  __VA_OPT__(SHOAL_DETAIL_EXPAND(SHOAL_DETAIL_FOR_EACH_STEP(macro, context, __VA_ARGS__)))
#define SHOAL_DETAIL_FOR_EACH_STEP(macro, context, first, ...) \
  macro(context, first) __VA_OPT__(, SHOAL_DETAIL_FOR_EACH_2(macro, context, __VA_ARGS__))
#define SHOAL_DETAIL_FOR_EACH_2(macro, context, first, ...) \
  macro(context, first) __VA_OPT__(, SHOAL_DETAIL_FOR_EACH_3(macro, context, __VA_ARGS__))
#define SHOAL_DETAIL_FOR_EACH_3(macro, context, first, ...) \
  macro(context, first) __VA_OPT__(, SHOAL_DETAIL_FOR_EACH_4(macro, context, __VA_ARGS__))
#define SHOAL_DETAIL_FOR_EACH_4(macro, context, first, ...) \
  macro(context, first)                                     \
      __VA_OPT__(, SHOAL_DETAIL_FOR_EACH_AGAIN SHOAL_DETAIL_PARENTHESES(macro, context, __VA_ARGS__))
#define SHOAL_DETAIL_FOR_EACH_AGAIN() SHOAL_DETAIL_FOR_EACH_STEP

// An item is either `member` or `(member, "name")`. A function-like macro in front of the item expands only
// for the second form, which shifts the argument that SHOAL_DETAIL_SECOND selects.
#define SHOAL_DETAIL_MEMBER_OF(item) SHOAL_DETAIL_SECOND(SHOAL_DETAIL_GIVEN_MEMBER item, item, ~)
#define SHOAL_DETAIL_NAME_OF(item) SHOAL_DETAIL_SECOND(SHOAL_DETAIL_GIVEN_NAME item, #item, ~)
#define SHOAL_DETAIL_GIVEN_MEMBER(member, name) ~, member
#define SHOAL_DETAIL_GIVEN_NAME(member, name) ~, name
#define SHOAL_DETAIL_SECOND(...) SHOAL_DETAIL_SECOND_OF(__VA_ARGS__)
#define SHOAL_DETAIL_SECOND_OF(first, second, ...) second
