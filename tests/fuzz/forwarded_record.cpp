// The body of a forwarded record: any bytes give a record, which survives being encoded again.
#include "host/engine/turns/forwarded_record.hpp"

#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto encode_again = [](const engine::ForwardedRecord& read, std::size_t plain_bytes_max = SIZE_MAX) {
    const std::string sink = read.letter_sink().value_or(":");
    std::string body;
    engine::encode_forwarded_record(body, read.record(),
                                    {read.source_number(), std::string_view(sink).substr(sink.find(':') + 1),
                                     read.refuses_crashing(), plain_bytes_max});
    return body;
  };
  engine::ForwardedRecord first(input);
  first.decompress();
  const std::string body = encode_again(first);
  const engine::ForwardedRecord second(body);
  require(first.letter_sink() == second.letter_sink(), "the dead-letter topic arrives");
  require(encode_again(second) == body, "the record arrives");
  const std::string compressed = encode_again(first, 0);
  engine::ForwardedRecord third(compressed);
  third.decompress();
  require(encode_again(third) == body, "a compressed record arrives");
}

}  // namespace shoal::fuzz
