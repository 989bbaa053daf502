// An application's file. The document of a valid one can be written, read again and resolved.
#include "host/config/document_text.hpp"
#include "host/config/needed_logs.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  const auto document = config::read_document(input, "app.toml");
  if (!document) {
    require(!document.error().message.empty(), "what is refused is refused with a reason");
    return;
  }
  const auto again = config::read_document(config::to_toml(document.value()), "again.toml");
  require(again.has_value(), again ? "" : again.error().message);
  require(again.value() == document.value(), "what is written reads back the same");

  config::HostConfig host;
  host.kafka.bootstrap_servers = "broker:9092";
  host.cluster.seeds = {"127.0.0.1:25520"};
  host.journal.mode = "on";
  host.values = {{"a", "1"}};
  const auto resolved = config::resolve(config::with_needed_logs(document.value()), host);
  require(resolved.has_value(), resolved ? "" : resolved.error().message);
}

}  // namespace shoal::fuzz
