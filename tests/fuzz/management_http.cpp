// The bytes of an HTTP connection. The first byte sets the size of the pieces in which the others arrive.
#include <optional>
#include <string>

#include "host/api/body_codec.hpp"
#include "host/http/request_reader.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const std::size_t piece_bytes = take_byte(input) + 1U;
  management::RequestReader reader;
  std::string pending;
  while (!input.empty()) {
    const std::string_view piece = input.substr(0, piece_bytes);
    input.remove_prefix(piece.size());
    pending += piece;
    for (bool has_advanced = true; has_advanced;) {
      const bool had_header = reader.has_header();
      if (const std::optional<management::Response> refusal = reader.read(pending)) {
        require(refusal->status == 400 || refusal->status == 413 || refusal->status == 431,
                "a refusal has a documented status");
        return require(is_json(refusal->body), "a refusal is a problem document");
      }
      require(had_header || reader.request().body.empty(), "the body is not read with the header");
      require(reader.request().body.size() <= management::body_bytes_max, "the body is bounded");
      has_advanced = reader.has_header() != had_header || reader.is_complete();
      if (reader.is_complete()) reader.reset();
    }
    require(pending.size() <= management::RequestReader::header_bytes_max, "unparsed input is bounded");
  }
}

}  // namespace shoal::fuzz
