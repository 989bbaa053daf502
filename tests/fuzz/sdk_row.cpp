// A stored row, as another module may have written it. The first byte is the size of its key.
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "shoal/rows.hpp"
#include "target.hpp"

namespace {

struct Lot {
  std::int64_t price = 0;
  std::optional<std::string> buyer;
  SHOAL_FIELDS(Lot, price, buyer)
};

template <class Key>
void check_key(std::string_view bytes) {
  try {
    shoal::Buffer again;
    shoal::detail::append_key(shoal::detail::KeyParser(bytes).whole<Key>(), again);
    shoal::fuzz::require(again.view() == bytes, "a key has only one encoding");
  } catch (const shoal::DecodeError&) {
    // It is not a key of this type.
  }
}

}  // namespace

namespace shoal::fuzz {

void run(std::string_view input) {
  const std::size_t key_size = take_byte(input);
  const std::string_view key = input.substr(0, key_size);
  const std::string_view parts = key.substr(key.find('\0') + 1);
  check_key<std::int64_t>(parts);
  check_key<std::uint64_t>(parts);
  check_key<std::string>(parts);
  check_key<std::tuple<std::string, std::int16_t, std::string>>(parts);

  const detail::CollectionEntry lots[] = {{"lots", &detail::write_row_value<std::int64_t, Lot>}};
  Buffer out;
  detail::write_row_json({detail::to_abi(key), detail::to_abi(input.substr(key.size()))}, lots, out);
  require(is_json(out.view()), "every row is described as JSON");
}

}  // namespace shoal::fuzz
