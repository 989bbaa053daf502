// Goal: the Kafka log keeps revisions and files as the file log does, and a lost topic never passes for an
// empty history. Method: several hosts' stores on the broker that SHOAL_TEST_BOOTSTRAP names.
#include <gmock/gmock.h>

#include <cstdlib>

#include "host/config/document_text.hpp"
#include "host/process/random_number.hpp"
#include "host/storage/kafka_journal.hpp"
#include "host/storage/kafka_shard_logs.hpp"
#include "journal/kafka/kafka_client.hpp"
#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "tests/unit/host/command/shoal_process.hpp"
#include "tests/unit/host/storage/revision_host.hpp"

namespace shoal::control {
namespace {

using namespace std::chrono_literals;

config::Config config_for(const std::string& brokers = std::getenv("SHOAL_TEST_BOOTSTRAP")) {
  config::Config config;
  config.node.name = "host";
  config.node.lanes = 1;
  config.kafka.bootstrap_servers = brokers;
  config.journal.kafka_topic_prefix = testing::UnitTest::GetInstance()->current_test_info()->name();
  return config;
}

// Runs a command with a host file that has no application.
command::Outcome run_on(const config::Config& config, std::vector<std::string> words) {
  words.insert(words.end(), {"--set", "journal.log=kafka", "--set",
                             "kafka.bootstrap_servers=" + config.kafka.bootstrap_servers, "--set",
                             "journal.kafka_topic_prefix=" + config.journal.kafka_topic_prefix});
  return command::run_shoal(std::move(words));
}

struct KafkaHost {
  explicit KafkaHost(config::Config from = config_for()) : config(std::move(from)) {}
  std::unique_ptr<ApplicationLogs> application_logs() const {
    logs->open_coordinator_topic("host");
    return logs->application_logs();
  }
  // Repeats the read until the topic has been checked.
  Result<History> first_read() {
    Result<History> read = History{};
    comes_true([&] { return failure_of(read = revisions.read()) != ErrorCode::unavailable; });
    return read;
  }

  const config::Config config;
  const std::unique_ptr<KafkaShardLogs> logs =
      KafkaShardLogs::create(config, process::random_number(), {config, 1U << 30}).value();
  RevisionHost revisions{application_logs()};
};

class KafkaRevisions : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(one_.first_read());
    ASSERT_TRUE(two_.first_read());
  }

  KafkaHost one_;
  KafkaHost two_;
};

TEST_F(KafkaRevisions, AnAppendMustFollowTheLastRevision) {
  expect_compare_and_set(one_.revisions, two_.revisions);
}

TEST_F(KafkaRevisions, OneOfTwoRacingWritersWins) {
  expect_one_winner_per_race(one_.revisions, two_.revisions, 5);
}

TEST_F(KafkaRevisions, NeededFilesSurvive) {
  expect_needed_files_to_survive(one_.revisions, two_.revisions, 14);
}

TEST_F(KafkaRevisions, AHostThatHasNotClaimedTheJournalOnlyReads) {
  one_.logs->hold_shards("another host has the journal");
  EXPECT_THAT(one_.revisions.append(revision_by_path(1)).error().message, testing::HasSubstr("another host"));
  EXPECT_EQ(one_.revisions.read().value(), History{});
}

TEST_F(KafkaRevisions, ADeletedTopicIsNotCreatedAgain) {
  ASSERT_TRUE(one_.revisions.append(revision_by_path(1)));
  const journal::KafkaClientOptions client = journal_client(one_.config);
  const auto handle = journal::make_kafka_consumer(client).value();
  ASSERT_TRUE(journal::delete_topic(handle.get(), client.topic_prefix + journal::application_type,
                                    journal::KafkaDeadline(30s)));
  const auto admin = journal::KafkaAdmin::create(client).value();
  ASSERT_TRUE(comes_true([&] {
    const auto topics = admin->topics(30s);
    return topics && !topics.value().contains(journal::application_type);
  }));
  const Result<History> lost = KafkaHost().first_read();
  ASSERT_EQ(failure_of(lost), ErrorCode::bad_config);
  EXPECT_THAT(lost.error().message, testing::HasSubstr("shoal journal delete _application"));
  const std::string backup = one_.revisions.copies.path() / "export";
  EXPECT_NE(run_on(one_.config, {"journal", "export", "--to", backup}).exit_code, 0);
  EXPECT_EQ(run_on(one_.config, {"journal", "delete", "_application", "--yes"}).exit_code, 0);
  EXPECT_EQ(KafkaHost().first_read().value(), History{});
}

TEST_F(KafkaRevisions, CommandsTakeTheApplicationFromTheJournal) {
  const journal::KafkaClientOptions client = journal_client(one_.config);
  const auto handle = journal::make_kafka_producer(client).value();
  ASSERT_TRUE(journal::create_topic(handle.get(), {"clicks", 3, 1}, journal::KafkaDeadline(30s)));
  const std::string sha256 = one_.revisions.add_copy("code");
  application::Revision revision = revision_with_upload(1, sha256);
  const char* text =
      "[[modules]]\npath = 'a.so'\n[[sources]]\nname = 'a'\ntopics = ['clicks']\ntype = 'b'\nmessage = 'c'";
  revision.document.elements.push_back(config::read_document(text, "app.toml").value().elements.back());
  for (; revision.number <= 2; ++revision.number) ASSERT_TRUE(one_.revisions.append(revision));
  EXPECT_TRUE(comes_true([&] {
    return run_on(one_.config, {"kafka", "requirements"}).out.find("clicks") != std::string::npos;
  }));
  const std::string backup = one_.revisions.copies.path() / "export";
  const command::Outcome exported = run_on(one_.config, {"journal", "export", "--to", backup});
  EXPECT_THAT(exported.out, testing::HasSubstr("with 3 source partitions")) << exported.err;
  EXPECT_THAT(run_on(one_.config, {"journal", "import", "--from", backup}).err,
              testing::HasSubstr("is not empty"));
  config::Config other = config_for();
  other.journal.kafka_topic_prefix = "restored-";
  const command::Outcome imported = run_on(other, {"journal", "import", "--from", backup});
  ASSERT_EQ(imported.exit_code, 0) << imported.err;
  const std::string digest = application::digest_of(one_.revisions.read().value());
  EXPECT_EQ(run_on(other, {"journal", "sign", "--accept", digest}).exit_code, 0);
  KafkaHost restored(other);
  EXPECT_EQ(restored.first_read().value(), one_.revisions.read().value());
  EXPECT_EQ(restored.revisions.fetch(sha256).value(), "code");
}

TEST_F(KafkaRevisions, ATruncatedTopicIsDamage) {
  ASSERT_TRUE(one_.revisions.append(revision_by_path(1)));
  const auto client = journal::KafkaClient::create(journal_client(one_.config), [] {}).value();
  client->delete_before(client->open(journal::application_type, journal::revisions_shard), Offset{3});
  ASSERT_TRUE(comes_true([&] {
    const Result<History> read = two_.revisions.read();
    EXPECT_TRUE(!read || read.value().size() == 1);
    return failure_of(read) == ErrorCode::bad_config;
  }));
  EXPECT_EQ(failure_of(two_.revisions.append(revision_by_path(2))), ErrorCode::bad_config);
  EXPECT_EQ(failure_of(KafkaHost().first_read()), ErrorCode::bad_config);
}

TEST(KafkaRevisionsWithoutBroker, RequestsFailAndTheStoreEndsWithoutWaitingForThem) {
  KafkaHost host(config_for("127.0.0.1:1"));
  EXPECT_EQ(failure_of(host.revisions.read()), ErrorCode::unavailable);
  auto logs = kafka_application_logs(journal_client(host.config), "host",
                                     [](LogUse, LogWait&) { return journal::JournalId{}; });
  auto store = JournalRevisions::create({std::move(logs)}, [] {}).value();
  store->read([](const Result<History>&) { ADD_FAILURE(); });
  EXPECT_EQ(failure_of(host.revisions.append(revision_by_path(1))), ErrorCode::unavailable);
  const auto begun = std::chrono::steady_clock::now();
  store.reset();
  EXPECT_LT(std::chrono::steady_clock::now() - begun, 15s) << "the read would wait for 30 s";
}

}  // namespace
}  // namespace shoal::control
