#pragma once
// IdFormat says which ids the entities of a type can have, and which part of an id determines its shard. It
// is immutable. [any-thread]

#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::engine {

class IdFormat {
 public:
  // Accepts any id, all of which determines the shard.
  IdFormat() = default;
  explicit IdFormat(const detail::ShardFunction& function);

  // Returns the part of the id that is passed to the partitioner.
  std::string_view key_of(std::string_view id) const {
    if (separator_.empty()) [[likely]]
      return id;
    return detail::ShardFunction{{}, separator_}.key_of(id);
  }
  bool accepts(std::string_view id, std::uint32_t shard_count) const {
    return kind_ == Kind::any || has_number(id, shard_count);
  }
  // The error for an id that is not accepted: not_found if the type has workers, and otherwise
  // invalid_argument.
  Error refusal(std::string_view type, std::uint32_t shard_count) const;

 private:
  enum class Kind : std::uint8_t { any, number, worker };

  bool has_number(std::string_view id, std::uint32_t shard_count) const;

  Kind kind_ = Kind::any;
  std::string separator_;
};

}  // namespace shoal::engine
