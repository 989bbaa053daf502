// The body of a forwarded record: any bytes give a record, which survives being encoded again.
#include "host/lanes/turns/forwarded_record.hpp"

#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto encode_again = [](const lanes::ForwardedRecord& read) {
    const std::string sink = read.letter_sink().value_or(":");
    std::string body;
    lanes::encode_forwarded_record(
        body, read.record(),
        {read.source_number(), std::string_view(sink).substr(sink.find(':') + 1), read.refuses_crashing()});
    return body;
  };
  const lanes::ForwardedRecord first(input);
  const std::string body = encode_again(first);
  const lanes::ForwardedRecord second(body);
  require(first.letter_sink() == second.letter_sink(), "the dead-letter topic arrives");
  require(encode_again(second) == body, "the record arrives");
}

}  // namespace shoal::fuzz
