#include "host/storage/journal.hpp"

#include <utility>

#include "host/config/type_settings.hpp"
#include "host/process/clock.hpp"
#include "host/storage/file_journal.hpp"
#include "host/storage/kafka_journal.hpp"
#include "journal/notes.hpp"

namespace shoal::control {

// A hashing partitioner is omitted, because a host may detect it only after it has opened the journal.
TypeLog type_log(const config::Config& config, const std::string& type, std::vector<std::string> topics) {
  const config::EntityType& settings = settings_of(config, type);
  std::string function = settings.partitioner == "number" ? "partitioner = \"number\"" : "";
  if (!settings.id_separator.empty())
    function +=
        fmt::format("{}id_separator = \"{}\"", function.empty() ? "" : " and ", settings.id_separator);
  if (settings.has_workers()) function = "workers";
  return {
      log_name_of(config, type),
      {config.node.name, std::move(topics), std::move(function), settings.renamed_from.empty() ? "" : type},
      settings.renamed_topics == "accept" ? journal::OtherTopics::accept : journal::OtherTopics::refuse};
}

Result<void> Journal::check_abandoned(const config::Config& config, const StartingType& type,
                                      const std::set<std::string>& loaded) const {
  SHOAL_TRY(known, known_logs());
  return check_abandoned_logs(config, type, known, loaded);
}

Result<void> accept_loss(Journal& journal, const config::Cluster& cluster, const std::string& log) {
  const Result<void> written =
      journal.write_note(journal::accepted_note(cluster.name) + log, process::unix_ms());
  if (written) return success();
  return error(written.error().code, "the journal cannot record the loss of earlier data: {}",
               written.error().message);
}

Result<std::unique_ptr<Journal>> open_journal(const config::Config& config, JournalUser user,
                                              std::chrono::seconds timeout) {
  if (config.journal.log == "kafka") return open_kafka_journal(config, user, timeout);
  return open_file_journal(config);
}

}  // namespace shoal::control
