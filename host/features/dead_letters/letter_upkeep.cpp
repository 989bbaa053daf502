#include "host/features/dead_letters/letter_upkeep.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "cluster/version.hpp"
#include "host/api/issue_text.hpp"
#include "host/features/dead_letters/letter_access.hpp"
#include "host/features/dead_letters/letter_scan.hpp"
#include "host/features/dead_letters/letter_trimming.hpp"
#include "host/kafka/topic_admin.hpp"
#include "host/process/clock.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::control {
namespace {

constexpr std::chrono::milliseconds letter_notice = std::chrono::days(1);
constexpr std::size_t adoption_sample_max = 4'096;

// Returns when a pending letter from before `until_ms` has failed, or nullopt if the topic has none.
Result<std::optional<std::int64_t>> find_pending(const LetterParts& parts, const LetterRanges& topic,
                                                 std::int64_t until_ms) {
  management::LetterScan scan;
  scan.until_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(until_ms, 0));
  for (std::vector<std::string> cursors{topic.text()}; !cursors.empty() && !*parts.is_stopping;) {
    scan.cursor = std::move(cursors.back());
    cursors.pop_back();
    SHOAL_TRY(page, scan_letters(parts, scan));
    if (!page.letters.empty())
      return std::optional(std::ranges::min(page.letters, {}, &management::PendingLetter::time_ms).time_ms);
    cursors.insert(cursors.end(), page.next.begin(), page.next.end());
  }
  return std::optional<std::int64_t>();
}

bool has_own_retention(const journal::DescribedTopic& topic) {
  return topic.own.contains("retention.ms") || topic.own.contains("retention.bytes") ||
         topic.own.contains("cleanup.policy");
}

class LetterUpkeep {
 public:
  LetterUpkeep(const LetterParts& parts, kafka::TopicAdmin& admin) : parts_(parts), admin_(admin) {}

  Result<void> maintain(const std::string& topic) {
    SHOAL_TRY(count, access_.topics().partition_count(topic));
    if (count == 0) return success();
    const auto described = admin_.describe(topic);
    if (!described && described.error().code == ErrorCode::unreachable) return described.error();
    SHOAL_TRY(extent, access_.topics().extent(topic));
    if (!described) return warn_of_expiry(extent, letter_notice, described.error().message);
    if (sources::is_own_letter_topic(described.value().own)) return trim(extent);
    if (has_own_retention(described.value())) return warn_of_expiry(extent, letter_notice, "");
    SHOAL_TRY(is_adoptable, may_adopt(extent));
    if (!is_adoptable) return warn_of_expiry(extent, std::nullopt, "the topic may not be Shoal's");
    const auto altered = admin_.alter(topic, described.value(), sources::letter_topic_settings());
    if (!altered) return warn_of_expiry(extent, std::nullopt, altered.error().message);
    spdlog::info("topic {} now keeps its dead letters until they are replayed or discarded", topic);
    return trim(extent);
  }

  HostHealth::Issues take_issues() { return std::move(issues_); }

 private:
  // Kafka does not record who has created a topic, so its name and its oldest records must tell.
  Result<bool> may_adopt(LetterRanges extent) {
    if (!sources::is_default_letter_topic(access_.config(), extent.store)) return false;
    bool has_foreign = false;
    std::size_t count = 0;
    const auto take = [&](const LetterPlace&, kafka::RecordCopy record, LetterTopics::Marked) {
      has_foreign = has_foreign || !engine::read_letter(std::move(record));
      return !has_foreign && ++count < adoption_sample_max;
    };
    SHOAL_TRYV(access_.topics().read_all(extent, take));
    return !has_foreign;
  }

  // Warns of the letters that expire within `notice`, or else of all: nobody has chosen that retention.
  Result<void> warn_of_expiry(const LetterRanges& extent, std::optional<std::chrono::milliseconds> notice,
                              const std::string& reason) {
    if (extent.ranges.empty()) return success();
    SHOAL_TRY(retention, access_.topics().retention(extent.store));
    if (!retention) return success();
    const std::int64_t until_ms = process::unix_ms() - (*retention - notice.value_or(*retention)).count();
    SHOAL_TRY(failed_ms, find_pending(parts_, extent, until_ms));
    if (!failed_ms) return success();
    issues_.push_back(
        {.code = "dead_letters_expiring",
         .message = fmt::format("pending dead letters in topic {} may expire from {} on", extent.store,
                                management::utc_text(*failed_ms + retention->count())),
         .cause = reason,
         .command = fmt::format("kafka-configs.sh --bootstrap-server {} --alter --topic {} --add-config "
                                "retention.ms=-1",
                                bootstrap_word(), extent.store)});
    return success();
  }

  Result<void> trim(const LetterRanges& extent) {
    if (cluster::active_version() < engine::letter_confirmation_version) return success();
    SHOAL_TRY(prefixes, find_settled_prefixes(parts_, access_, extent));
    management::HealthIssue issue{
        .code = "dead_letters_undeleted",
        .message =
            fmt::format("topic {} keeps dead letters that have been replayed or discarded", extent.store)};
    if (!prefixes.own.empty()) {
      const auto deleted = admin_.delete_records(extent.store, prefixes.own);
      if (!deleted && deleted.error().code == ErrorCode::unreachable) return deleted.error();
      if (!deleted) issue.cause = deleted.error().message;
    }
    if (issue.cause.empty() && !prefixes.doubtful.empty()) {
      issue.cause = "some of them may be another application's";
      issue.next_step = "if no other application uses the topic, delete them";
      issue.command = deletion_command(extent.store, prefixes.doubtful);
    }
    if (!issue.cause.empty()) issues_.push_back(std::move(issue));
    return success();
  }

  std::string deletion_command(const std::string& topic, const std::map<Partition, Offset>& offsets) const {
    std::vector<std::string> entries;
    entries.reserve(offsets.size());
    for (const auto& [partition, offset] : offsets) {
      entries.push_back(fmt::format(R"({{"topic":"{}","partition":{},"offset":{}}})", topic, partition.value,
                                    offset.value));
    }
    return fmt::format(R"(echo '{{"version":1,"partitions":[{}]}}' > offsets.json && )"
                       "kafka-delete-records.sh --bootstrap-server {} --offset-json-file offsets.json",
                       fmt::join(entries, ","), bootstrap_word());
  }

  std::string bootstrap_word() const { return shell_word(access_.config().kafka.bootstrap_servers); }

  const LetterParts& parts_;
  kafka::TopicAdmin& admin_;
  LetterAccess access_{parts_};
  HostHealth::Issues issues_;
};

}  // namespace

// A topic that cannot be read does not keep the others from being maintained.
Result<HostHealth::Issues> maintain_letter_topics(const LetterParts& parts,
                                                  const std::atomic<bool>& is_stopping) {
  const auto outputs = parts.outputs->get();
  if (outputs->dead_letters.empty()) return HostHealth::Issues();
  const auto config = parts.config->get();
  SHOAL_TRY(admin, kafka::TopicAdmin::create(config->kafka, "shoal-" + config->node.name + "-dead-letters",
                                             letter_kafka_timeout));
  LetterUpkeep upkeep(parts, *admin);
  std::optional<Error> failure;
  for (const auto& [topic, output] : outputs->dead_letters) {
    if (is_stopping) break;
    const Result<void> done = upkeep.maintain(topic);
    if (done) continue;
    if (done.error().code == ErrorCode::unreachable) return done.error();
    failure = done.error();
  }
  HostHealth::Issues issues = upkeep.take_issues();
  if (issues.empty() && failure && failure->code != ErrorCode::refused) return *failure;
  return issues;
}

}  // namespace shoal::control
