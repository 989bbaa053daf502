#pragma once
// Lets a type with msgpack-cxx's MSGPACK_DEFINE or MSGPACK_DEFINE_MAP be a message, a reply or an emit with
// the codec shoal::msgpack. It cannot be a state, an event, a row or a field, which need SHOAL_FIELDS.
//
//   struct Reading {
//     std::string sensor;
//     double value = 0;
//     MSGPACK_DEFINE(sensor, value)
//   };
//
// The library converts the type, by its own rules and several times more slowly than the SDK: it builds a
// tree first. Missing fields keep their initial values, errors do not name the field, and the OpenAPI schema
// allows any value. The tree is freed after decoding, so a member must not be a msgpack::object.

#include <cstddef>
#include <deque>
#include <forward_list>
#include <list>
#include <map>
#include <msgpack.hpp>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "shoal/detail/msgpack_parser.hpp"
#include "shoal/detail/msgpack_writer.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::detail {

// An element of any size may take one byte of input. The containers of large elements in a message therefore
// share a budget.
inline constexpr std::size_t container_bytes_per_input_byte = 64;
inline constexpr std::size_t container_bytes_min = std::size_t{4} << 20;
inline thread_local std::size_t* container_budget = nullptr;  // null unless the SDK is decoding

template <class T>
concept LargeElement = (sizeof(T) > container_bytes_per_input_byte);

inline void spend_container_budget(std::size_t bytes) {
  if (container_budget == nullptr) return;
  if (bytes > *container_budget)
    throw DecodeError("the elements need too much memory for the message's size");
  *container_budget -= bytes;
}

struct BudgetedSequence {
  template <class Sequence>
  const ::msgpack::object& operator()(const ::msgpack::object& array, Sequence& sequence) const {
    if (array.type != ::msgpack::type::ARRAY) throw ::msgpack::type_error();
    spend_container_budget(array.via.array.size * sizeof(typename Sequence::value_type));
    sequence.resize(array.via.array.size);
    const ::msgpack::object* next = array.via.array.ptr;
    for (auto& element : sequence) (next++)->convert(element);
    return array;
  }
};

struct BudgetedMap {
  template <class Map>
  const ::msgpack::object& operator()(const ::msgpack::object& entries, Map& map) const {
    if (entries.type != ::msgpack::type::MAP) throw ::msgpack::type_error();
    spend_container_budget(entries.via.map.size * sizeof(typename Map::mapped_type));
    map.clear();
    for (const ::msgpack::object_kv& entry : std::span(entries.via.map.ptr, entries.via.map.size))
      entry.val.convert(map[entry.key.as<typename Map::key_type>()]);
    return entries;
  }
};

template <MsgpackDefined T>
struct MsgpackConversion<T> {
  static constexpr char wrong_codec[] = "a type with MSGPACK_DEFINE needs the codec shoal::msgpack";

  static void encode(const Codec& codec, const T& value, Buffer& out) {
    if (codec.id != SHOAL_CODEC_MSGPACK) throw EncodeError(wrong_codec);
    MsgpackWriter writer(out);
    ::msgpack::pack(writer, value);
  }

  static void decode(const Codec& codec, std::string_view bytes, T& value) {
    if (codec.id != SHOAL_CODEC_MSGPACK) throw DecodeError(wrong_codec);
    // The library allocates whatever size the input declares, and has no default limit on the depth.
    MsgpackParser parser(bytes);
    parser.skip();
    parser.finish();
    // A std::string_view member then refers to the input instead of the tree.
    const auto refers_to_input = [](::msgpack::type::object_type, std::size_t, void*) { return true; };
    std::size_t budget = container_bytes_min + container_bytes_per_input_byte * bytes.size();
    const struct Scope {
      ~Scope() { container_budget = outer; }
      std::size_t* outer;
    } scope{std::exchange(container_budget, &budget)};
    try {
      ::msgpack::unpack(bytes.data(), bytes.size(), +refers_to_input)->convert(value);
    } catch (const ::msgpack::type_error&) {
      throw DecodeError("the value does not match the MSGPACK_DEFINE of " + std::string(type_name<T>()));
    }
  }
};

}  // namespace shoal::detail

template <class T, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::vector<T, Allocator>> : shoal::detail::BudgetedSequence {};
template <class T, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::deque<T, Allocator>> : shoal::detail::BudgetedSequence {};
template <class T, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::list<T, Allocator>> : shoal::detail::BudgetedSequence {};
template <class T, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::forward_list<T, Allocator>> : shoal::detail::BudgetedSequence {};
template <class Key, class T, class Less, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::map<Key, T, Less, Allocator>> : shoal::detail::BudgetedMap {};
template <class Key, class T, class Hash, class Equal, class Allocator>
  requires shoal::detail::LargeElement<T>
struct msgpack::adaptor::convert<std::unordered_map<Key, T, Hash, Equal, Allocator>>
    : shoal::detail::BudgetedMap {};
