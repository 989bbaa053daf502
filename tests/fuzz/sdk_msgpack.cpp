// MessagePack into structs with the SDK's codec.

#include "codec_laws.hpp"
#include "shoal/detail/json_input.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/msgpack.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto value = check_codec(msgpack, input);
  if (!value) return;
  Buffer shown;
  detail::write_json(detail::ValueView::of(*value), shown, detail::Unwritable::escape);
  require(is_json(shown.view()), "whatever a value holds can be shown as JSON");
  Sample read;
  detail::read_description(shown.view(), detail::ValueSlot::of(read));
  Buffer again;
  detail::write_json(detail::ValueView::of(read), again, detail::Unwritable::escape);
  require(again.view() == shown.view(), "a description reads back unchanged");
}

}  // namespace shoal::fuzz
