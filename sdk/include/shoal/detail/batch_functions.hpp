#pragma once
// Implements shoal_entity_type.receive_batch and .batch_limits for the declaration `Type::entity`.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <type_traits>
#include <utility>

#include "shoal/batch.hpp"
#include "shoal/detail/message_table.hpp"

namespace shoal::detail {

// Contiguous storage for items, which cannot be moved, so no std::vector can hold them.
template <class Value>
class BatchItems {
 public:
  explicit BatchItems(std::size_t capacity) : first_(Allocator().allocate(capacity)), capacity_(capacity) {}
  BatchItems(const BatchItems&) = delete;
  BatchItems& operator=(const BatchItems&) = delete;
  ~BatchItems() {
    std::destroy_n(first_, size_);
    Allocator().deallocate(first_, capacity_);
  }

  void add(const shoal_batch_item& input, const TypeInfo& type, const MessageEntry& entry, Value value) {
    auto* item = ::new (first_ + size_) BatchItem<Value>{Context(*input.turn, type), std::move(value)};
    ++size_;
    MessageOfTurn::set(item->ctx, entry, input.body);
  }
  Batch<Value> all() const { return {first_, size_}; }

 private:
  using Allocator = std::allocator<BatchItem<Value>>;

  BatchItem<Value>* first_;
  std::size_t capacity_;
  std::size_t size_ = 0;
};

// Returns OK or UNDECODABLE, which it has reported to the input's turn. Any other failure is thrown.
template <class Message>
shoal_status decode_item(const MessageEntry& entry, const shoal_batch_item& input, Message& message) {
  try {
    const shoal_status status = decode_message(entry, input.body, message, input.turn);
    if (status == SHOAL_STATUS_OUT_OF_MEMORY) throw std::bad_alloc();
    return status == SHOAL_STATUS_OK ? status : shoal_status{SHOAL_STATUS_UNDECODABLE};
  } catch (const DecodeError& error) {
    return report_undecodable(input.turn, {"message '", entry.name, "': ", error.what()});
  }
}

template <class Behaviour, class Message>
shoal_status run_batch(const TypeInfo& type, const MessageEntry& entry, std::span<shoal_batch_item> inputs) {
  if constexpr (!HandlesBatch<Behaviour, Message>) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  } else {
    constexpr bool takes_tombstones = BatchesTombstones<Behaviour, Message>;
    BatchItems<std::conditional_t<takes_tombstones, std::optional<Message>, Message>> items(inputs.size());
    for (shoal_batch_item& input : inputs) {
      if constexpr (takes_tombstones) {
        if (input.body.data == nullptr && input.turn->record != nullptr) {
          items.add(input, type, entry, std::nullopt);
          continue;
        }
      }
      Message message = initial_message<Message>(nullptr, input.body);
      input.status = decode_item(entry, input, message);
      if (input.status == SHOAL_STATUS_OK) items.add(input, type, entry, std::move(message));
    }
    static_assert(std::is_void_v<decltype(Behaviour::on(items.all()))>,
                  "a batch handler returns nothing: reply through the ctx of each item");
    if (!items.all().empty()) Behaviour::on(items.all());
    return SHOAL_STATUS_OK;
  }
}

template <class Entity>
consteval bool takes_batches(const Entity& entity) {
  for (const MessageEntry& message : entity.messages) {
    if (message.batch.size_max > 0) return true;
  }
  return false;
}

template <class Type, class Messages = typename Type::Entity::Messages>
struct BatchFunctions;

template <class Type, class... Messages>
struct BatchFunctions<Type, Types<Messages...>> {
  static constexpr auto limits = [] {
    std::array<shoal_batch_limits, sizeof...(Messages)> all{};
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = Type::entity.messages[i].batch;
    return all;
  }();

  static shoal_status receive(void* type, std::uint32_t index, shoal_batch_item* items,
                              std::uint32_t count) noexcept {
    static constexpr std::array table{&run_batch<typename Type::Behaviour, Messages>...};
    if (index >= table.size() || count == 0) return SHOAL_STATUS_INVALID_ARGUMENT;
    try {
      return table[index](Type::info(type), Type::entity.messages[index], {items, count});
    } catch (...) {
      return report_exception(items->turn);
    }
  }

  // A host calls `receive` for a batched message only if that is the type's stop message.
  static shoal_status refuse(void*, void*, const shoal_turn* turn, shoal_bytes) noexcept {
    report(turn, "a batched message cannot be the stop_message: declare another message for that");
    return SHOAL_STATUS_FAILED;
  }
};

}  // namespace shoal::detail
