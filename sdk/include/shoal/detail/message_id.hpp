#pragma once
// Obtains the id of a target entity from a message's `entity_id()`, for sent messages and for Kafka records.

#include <charconv>
#include <cstddef>
#include <string_view>
#include <type_traits>

#include "shoal/buffer.hpp"

namespace shoal::detail {

template <class T>
concept IdValue = std::is_convertible_v<T, std::string_view> ||
                  (std::is_integral_v<std::remove_cvref_t<T>> && sizeof(T) > 1);

template <class T>
concept IdResult = IdValue<T> || requires(T id) {
                                   id.has_value();
                                   { *id } -> IdValue;
                                 };

// An integer is written in decimal. An empty optional appends nothing.
template <IdResult T>
void append_id(const T& id, Buffer& out) {
  if constexpr (std::is_integral_v<T>) {
    constexpr std::size_t bytes_max = 3 * sizeof(T);
    char* const first = out.prepare(bytes_max);
    out.commit(std::to_chars(first, first + bytes_max, id).ptr);
  } else if constexpr (IdValue<T>) {
    out.append(std::string_view(id));
  } else if (id.has_value()) {
    append_id(*id, out);
  }
}

}  // namespace shoal::detail
