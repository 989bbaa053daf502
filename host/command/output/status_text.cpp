#include "host/command/output/status_text.hpp"

#include <fmt/core.h>

#include <vector>

#include "host/command/output/json_table.hpp"
#include "host/command/output/latency_text.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

std::string quantile_text(const Json& latency, const char* key) {
  const auto found = latency.find(key);
  return found == latency.end() || !found->is_number() ? "-" : latency_text(found->get<double>());
}

std::string counting_text(const Json& status) {
  if (list_of(status, "sources").empty()) return "";
  return "IN, DONE and DEAD LETTERS count since this host started, or an apply reopened the source\n";
}

std::string record_latency_text(const Json& document) {
  const auto latency = document.find("record_latency");
  if (latency == document.end() || !latency->is_object()) return "";
  const auto median = latency->find("p50_us");
  if (median != latency->end() && *median == 0) return "record latency: no recent records\n";
  return "record latency: p50 " + quantile_text(*latency, "p50_us") + ", p99 " +
         quantile_text(*latency, "p99_us") + "\n";
}

// The sources' lost records, which are too rare to have a column.
std::string rare_text(const Json& status) {
  std::string text;
  const auto sources = status.find("sources");
  if (sources == status.end() || !sources->is_array()) return text;
  for (const Json& source : *sources) {
    const std::string lost = cell_of(source, "lost_total");
    if (lost == "-" || lost == "0") continue;
    text += "  source " + cell_of(source, "name") + ": at most " + lost +
            " records were deleted before they were read\n";
  }
  return text;
}

// One line for each type that has open asks with `retry_for`.
std::string retrying_asks_text(const Json& status) {
  std::string text;
  for (const Json& type : list_of(status, "types")) {
    const auto asks = type.find("retrying_asks");
    if (asks == type.end() || !asks->is_object() || cell_of(*asks, "open") == "0") continue;
    text += "type " + cell_of(type, "name") + ": open asks with retry_for: " + cell_of(*asks, "open") +
            ", oldest: " + cell_of(*asks, "oldest_seconds") +
            " s, its last error: " + cell_of(*asks, "last_error") + "\n";
  }
  return text;
}

bool is_ready(const Json& status) {
  const auto found = status.find("ready");
  return found != status.end() && *found == true;
}

}  // namespace

bool is_healthy(const Json& status) { return is_ready(status) && list_of(status, "reasons").empty(); }

std::string headline_text(const Json& status) {
  const char* if_ready = is_healthy(status) ? "ready" : "ready but unhealthy";
  std::string text = "host " + cell_of(status, "node") + ": " + (is_ready(status) ? if_ready : "not ready") +
                     ", version " + cell_of(status, "version") + ", " + cell_of(status, "entities") +
                     " entities active\n";
  if (const auto reasons = status.find("reasons"); reasons != status.end() && reasons->is_array()) {
    for (const Json& reason : *reasons) text += "  " + cell_of(reason) + "\n";
  }
  // The errors are among the reasons.
  for (const Json& issue : list_of(status, "issues")) {
    if (cell_of(issue, "severity") != "warning") continue;
    const std::string command = cell_of(issue, "command");
    text += "  warning: " + cell_of(issue, "message") + ": " + cell_of(issue, "cause") + ": " +
            (command.starts_with("shoal") ? "run '" + command + "'" : cell_of(issue, "next_step")) + "\n";
  }
  text += rare_text(status);
  return text;
}

std::string status_text(const Json& status) {
  std::string text = headline_text(status);
  const std::vector<std::string> tables = {table_of(status, "sources",
                                                    {{"SOURCE", "name"},
                                                     {"TYPE", "type"},
                                                     {"TOPICS", "topics"},
                                                     {"STATE", "state"},
                                                     {"IN", "in_total"},
                                                     {"DONE", "done_total"},
                                                     {"DEAD LETTERS", "dead_letters_total"},
                                                     {"IN FLIGHT", "in_flight"},
                                                     {"LAG", "lag"}}),
                                           table_of(status, "sinks",
                                                    {{"SINK", "name"},
                                                     {"TOPIC", "topic"},
                                                     {"EMITTED", "emitted_total"},
                                                     {"ACKNOWLEDGED", "acknowledged_total"},
                                                     {"FAILED", "failed_total"},
                                                     {"IN FLIGHT", "in_flight"}}),
                                           table_of(status, "types",
                                                    {{"TYPE", "name"},
                                                     {"MODULE", "module"},
                                                     {"GENERATION", "generation"},
                                                     {"SHARDS", "shards"},
                                                     {"HERE", "shards_here"},
                                                     {"ENTITIES", "entities"},
                                                     {"PARKED", "parked"}}),
                                           retrying_asks_text(status),
                                           counting_text(status) + record_latency_text(status)};
  for (const std::string& table : tables) {
    if (!table.empty()) text += "\n" + table;
  }
  return text;
}

}  // namespace shoal::command
