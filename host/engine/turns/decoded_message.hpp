#pragma once
// DecodedMessage is the memory in which a module keeps a Kafka record's message, from when it has read its
// time or its entity's id until the record's turn. See shoal_decoded. [lane]

#include <array>
#include <cstddef>

#include "shoal/abi/entity.h"

namespace shoal::engine {

class DecodedMessage {
 public:
  DecodedMessage() = default;
  DecodedMessage(const DecodedMessage&) = delete;
  DecodedMessage& operator=(const DecodedMessage&) = delete;

  shoal_decoded* abi() { return &abi_; }
  // Requires: the module that has filled it is still loaded.
  void clear() {
    if (abi_.destroy != nullptr) abi_.destroy(abi_.object);
    abi_.tag = nullptr;
    abi_.destroy = nullptr;
  }

 private:
  static constexpr std::size_t bytes_max = 2048;  // a larger message is decoded again

  alignas(16) std::array<std::byte, bytes_max> object_;
  shoal_decoded abi_{sizeof(shoal_decoded), bytes_max, object_.data(), nullptr, {}, nullptr};
};

}  // namespace shoal::engine
