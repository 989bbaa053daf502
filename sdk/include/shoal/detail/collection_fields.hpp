#pragma once
// Finds the collections (shoal/rows.hpp) among a behaviour's fields, and among those of its nested structs.

#include <cstddef>
#include <type_traits>

#include "shoal/fields.hpp"

namespace shoal::detail {

class Collection;
class Operator;

// Counts the collections that derive from `Kind`.
template <class T, class Kind = Collection>
constexpr std::size_t collection_count();

template <class Kind, class Indexes, class... Fields>
constexpr std::size_t collection_count_among(const FieldList<Indexes, Fields...>*) {
  return (collection_count<std::remove_cv_t<typename Fields::member_type>, Kind>() + ... + 0);
}

template <class T, class Kind>
constexpr std::size_t collection_count() {
  if constexpr (Described<T>) {
    return collection_count_among<Kind>(std::add_pointer_t<decltype(listed_fields<T>())>{});
  } else if constexpr (is_collection<T>) {
    return std::is_base_of_v<Kind, T> ? 1 : 0;
  } else {
    return 0;
  }
}

// Defined in detail/row_functions.hpp, which only modules with rows include.
template <class Behaviour>
struct RowFunctions;

// Defined in detail/operator.hpp, which only modules with operators include.
template <class Behaviour>
void run_alarm_pass(Behaviour& behaviour, Context& ctx);

}  // namespace shoal::detail
