// Goal: all that a host would refuse of its settings and files is found without starting it, at once, with
// the key and what to do. Method: configurations with one thing wrong, and one with many; the data directory
// is that of a host that runs.
#include "host/services/start_check.hpp"

#include <gmock/gmock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <fstream>

#include "cluster/transport/keys.hpp"
#include "host/process/data_directory.hpp"
#include "journal/file/claim_files.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/file/writer_file.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::control {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;

class StartCheck : public testing::Test {
 protected:
  void SetUp() override {
    config_.node.name = "host-1";
    config_.node.lanes = 1;
    config_.node.management_port = 0;
    config_.node.data_dir = directory_ / "data";
    config_.kafka.bootstrap_servers = "127.0.0.1:1";
    config_.journal.mode = "on";
    config_.modules = {{tests::test_module("durable"), {}}};
    config_.types.emplace_back().name = "register";
    config_.types.back().durability = config::Durability::state;
    config_.sources = {source("orders")};
  }

  static config::Source source(const std::string& name) {
    config::Source made;
    made.name = name;
    made.topics = {name};
    made.type = "register";
    made.message = "add";
    made.group = name;
    return made;
  }

  // A line for each; empty where a host would start.
  std::string problems() {
    const auto checked = check_start(config_, file_);
    if (checked) return "";
    EXPECT_EQ(checked.error().code, ErrorCode::bad_config);
    return checked.error().message;
  }

  tests::TestDirectory directory_;
  config::Config config_;
  config::Document file_{{{config::Document::Kind::type, "account", {{"durability", R"("none")"}}}}};
};

TEST_F(StartCheck, AGoodConfigurationPassesBesideItsHostAndLeavesNothing) {
  EXPECT_THAT(problems(), IsEmpty());
  EXPECT_FALSE(std::filesystem::exists(config_.node.data_dir)) << "another user may run the host";
  const auto running = process::DataDirectory::lock(config_.node.data_dir);
  ASSERT_TRUE(running);
  EXPECT_THAT(problems(), IsEmpty());
  for (const char* log : {"file", "kafka"}) {
    config_.journal.log = log;
    EXPECT_THAT(problems(), IsEmpty());
  }
}

TEST_F(StartCheck, AllProblemsAreNamedAtOnce) {
  config_.kafka.client = {{"group.id", "g"}, {"linger.ms", "soon"}};
  config_.node.data_dir = tests::test_module("durable") / "data";
  config_.modules.push_back({directory_ / "none.so", {}});
  config_.types.back().stop_message = "bye";
  config_.sources.push_back(source(std::string(240, 'x')));
  const std::string found = problems();
  EXPECT_THAT(found, AllOf(HasSubstr("\"group.id\" is refused"), HasSubstr("\"linger.ms\""),
                           HasSubstr("node.data_dir"), HasSubstr("is not a directory: choose another path"),
                           HasSubstr("none.so: cannot be read"), HasSubstr("types.register.stop_message")));
  EXPECT_THAT(
      found,
      HasSubstr("but that name has 253 characters and Kafka allows 249: set the source's dead_letter_topic"));
  EXPECT_EQ(std::ranges::count(found, '\n'), 6) << found;
}

TEST_F(StartCheck, ACertificateThatIsNotThereIsNamed) {
  config_.kafka.client = {{"security.protocol", "ssl"},
                          {"ssl.ca.location", directory_ / "no-such-authority"}};
  EXPECT_THAT(problems(), HasSubstr("ssl.ca.location"));
}

TEST_F(StartCheck, MoreTopicsThanAHostCanWriteToAreCountedWithWhatHelps) {
  config_.sources.front().topics.clear();
  for (int i = 0; i < 300; ++i) config_.sources.front().topics.push_back("t" + std::to_string(i));
  EXPECT_EQ(problems(),
            "the host would write to 301 topics, but the limit is 256: each of the 300 topics of source "
            "'orders' has its own dead-letter topic; set one dead_letter_topic for the source");
  config_.sources.front().dead_letter_topic = "letters";
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(StartCheck, ASourceNeedsATypeAndAMessageOfAModule) {
  config_.sources.front().message = "order";
  EXPECT_THAT(problems(), HasSubstr("source 'orders': type register has no message 'order'"));
  config_.sources.front().type = "order";
  EXPECT_THAT(problems(), HasSubstr("source 'orders' feeds type order, which no configured module"));
  config_.node.module_directories = {directory_.path()};
  EXPECT_THAT(problems(), IsEmpty()) << "it may be loaded while the host runs";
}

TEST_F(StartCheck, AModuleMustKeepTheOffsetsThatItIsAskedFor) {
  config_.sources.front().offsets = config::OffsetStorage::module;
  config_.sources.front().offsets_module = "durable";
  EXPECT_THAT(problems(), HasSubstr("no loaded module 'durable' stores offsets"));
}

TEST_F(StartCheck, ADurableTypeHasAsManyShardsAsItsJournal) {
  config_.sources.clear();
  auto storage = std::move(journal::PosixStorage::open(process::journal_directory(config_))).value();
  const auto random = [number = std::uint64_t{0}]() mutable { return ++number; };
  ASSERT_TRUE(storage->make_directory(journal::shards_directory));
  ASSERT_TRUE(journal::make_identity(*storage, random));
  ASSERT_TRUE(journal::register_shard_count(*storage, "register", 4, random));
  config_.types.back().shards = 8;
  EXPECT_THAT(problems(), AllOf(HasSubstr("type register has 4 shards in the journal"),
                                HasSubstr("set types.register.shards = 4")));
  config_.types.back().shards = 4;
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(StartCheck, AJournalOfAnotherServiceIsRefused) {
  auto storage = std::move(journal::PosixStorage::open(process::journal_directory(config_))).value();
  const auto random = [number = std::uint64_t{0}]() mutable { return ++number; };
  ASSERT_TRUE(storage->make_directory(journal::shards_directory));
  ASSERT_TRUE(journal::make_identity(*storage, random));
  ASSERT_TRUE(journal::register_shard_count(*storage, "register", 4, random));
  const journal::Writer earlier{"host-2", {"payments"}};
  ASSERT_TRUE(journal::register_writer(*storage, "register", earlier, journal::OtherTopics::refuse, random));
  EXPECT_THAT(problems(), AllOf(HasSubstr("belongs to host host-2, which feeds the type from topic payments"),
                                HasSubstr("types.register.renamed_topics")));
  config_.sources.front().dead_letter_topic = "letters";
  config_.sources.front().topics = {"^pay"};
  EXPECT_THAT(problems(), IsEmpty()) << "Kafka knows what a pattern finds";
  config_.sources.front().topics = {"orders"};
  config_.types.back().renamed_topics = "accept";
  EXPECT_THAT(problems(), IsEmpty());
}

TEST_F(StartCheck, APortThatAnotherProgramHasIsNamed) {
  boost::asio::io_context context;
  const boost::asio::ip::tcp::endpoint any(boost::asio::ip::address_v4::loopback(), 0);
  const boost::asio::ip::tcp::acceptor other(context, any);
  config_.node.management_port = other.local_endpoint().port();
  EXPECT_THAT(problems(), HasSubstr("choose another node.management_port"));
  const auto running = process::DataDirectory::lock(config_.node.data_dir);
  ASSERT_TRUE(running);
  EXPECT_THAT(problems(), IsEmpty()) << "the host of this configuration may have it";
}

TEST_F(StartCheck, AnAddressThatThisMachineLacksIsNamed) {
  config_.cluster.bind = "203.0.113.1:25520";  // of documentation, RFC 5737
  config_.cluster.advertise = config_.cluster.bind;
  config_.cluster.key_file = directory_ / "key";
  config_.cluster.allow_list = directory_ / "allowed";
  const transport::KeyPair own = transport::generate_key_pair();
  ASSERT_TRUE(transport::write_key_pair(config_.cluster.key_file, own));
  std::ofstream(config_.cluster.allow_list) << transport::to_hex(own.public_key) << " host-1\n";
  EXPECT_THAT(problems(), HasSubstr("use an address of this machine"));
}

TEST_F(StartCheck, KeysOfAClusterAreRead) {
  config_.cluster.bind = "127.0.0.1:1";
  config_.cluster.key_file = directory_ / "no-such-key";
  config_.cluster.allow_list = directory_ / "allowed";
  EXPECT_THAT(problems(), AllOf(HasSubstr("cluster.key_file: "), HasSubstr("no-such-key cannot be read")));
}

// Root may write everywhere.
TEST_F(StartCheck, ADirectoryOfAnotherUserIsNamedWithItsKey) {
  config_.journal.directory = "/proc/journal";
  // Root may write everywhere, so for a moment it is nobody. The kernel then forbids to look into the
  // process, which the leak sanitizer has to do.
  constexpr uid_t nobody = 65534;
  const bool is_root = ::getuid() == 0;
  if (is_root) {
    ASSERT_EQ(::setresuid(nobody, nobody, 0), 0);
  }
  const std::string found = problems();
  if (is_root) {
    ASSERT_EQ(::setresuid(0, 0, 0), 0);
    ASSERT_EQ(::prctl(PR_SET_DUMPABLE, 1), 0);
  }
  EXPECT_THAT(found, HasSubstr("journal.directory /proc/journal cannot be written: /proc: "));
}

TEST_F(StartCheck, ModulesWithStrategiesPassUnlessTwoHaveOneName) {
  config_.modules.push_back({tests::test_module("corner_1"), {}});
  EXPECT_EQ(problems(), "");
  config_.modules.push_back({tests::test_module("unruly"), {R"({"name": "corner"})"}});
  EXPECT_THAT(problems(), HasSubstr("strategy corner is already provided"));
}

}  // namespace
}  // namespace shoal::control
