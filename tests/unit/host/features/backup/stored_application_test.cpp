// Goal: the journal's commands work on the stored application, whatever the host's file has. Method: a store
// fills a file journal, and the built `shoal` exports, imports, signs and deletes it.
#include <gmock/gmock.h>

#include "host/config/document_text.hpp"
#include "host/storage/file_journal.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/posix_storage.hpp"
#include "tests/unit/host/command/shoal_process.hpp"
#include "tests/unit/host/storage/revision_host.hpp"

namespace shoal::control {
namespace {

using testing::HasSubstr;

std::string orders_with(int shards) {
  return fmt::format("[[modules]]\npath = 'orders.so'\n[types.order]\ndurability = 'state'\nshards = {}\n",
                     shards);
}

class StoredApplication : public testing::Test {
 protected:
  void SetUp() override {
    sha256_ = original_.add_copy(code_);
    application::Revision revision = revision_with_upload(1, sha256_);
    revision.file = {5, config::read_document(orders_with(2), "app.toml").value()};
    revision.document.elements.push_back(revision.file->document.elements.back());
    revision.document.elements.back().keys["shards"] = "4";
    ASSERT_TRUE(original_.append(revision));
    revision.number = 2;
    ASSERT_TRUE(original_.append(revision));
    const auto storage = journal::PosixStorage::open(root_.path() / "old").value();
    ASSERT_TRUE(journal::register_shard_count(*storage, "order", 4, [] { return 1U; }));
  }

  // Runs a command with a host file for the journal with that name.
  command::Outcome run(const std::string& journal, std::vector<std::string> words,
                       const std::string& more = "") const {
    const std::filesystem::path file = root_.path() / "host.toml";
    std::ofstream(file) << "[journal]\ndirectory = " << root_.path() / journal << "\n" << more;
    words.insert(words.end(), {"--config", file});
    return command::run_shoal(std::move(words));
  }
  RevisionHost host_on(const std::string& journal, const std::filesystem::path& key) const {
    return RevisionHost(file_application_logs(root_.path() / journal), key);
  }

  const modules::TemporaryDirectory root_ = modules::TemporaryDirectory::make().value();
  const std::filesystem::path key_ = root_.path() / "key";
  const std::string export_ = root_.path() / "export";
  const std::string code_ = std::string(application::piece_bytes + 1, 'x');
  std::string sha256_;
  RevisionHost original_ = [this] {
    std::ofstream(key_) << std::string(32, 'k');
    return host_on("old", key_);
  }();
};

TEST_F(StoredApplication, AnImportRestoresTheSignedRevisionsAndTheirFiles) {
  const command::Outcome exported = run("old", {"journal", "export", "--to", export_});
  EXPECT_THAT(exported.out, HasSubstr("revision 2\nmodule orders 2.0.0 (" + sha256_.substr(0, 12)))
      << exported.err;
  EXPECT_THAT(run("old", {"journal", "import", "--from", export_}).err, HasSubstr("is not empty"));
  const command::Outcome imported = run("new", {"journal", "import", "--from", export_});
  EXPECT_THAT(imported.out, HasSubstr("revision 2"));
  EXPECT_EQ(imported.err, "");
  RevisionHost restored = host_on("new", key_);
  EXPECT_EQ(restored.read().value(), original_.read().value());
  EXPECT_TRUE(restored.fetch(sha256_).value() == code_);
  EXPECT_TRUE(restored.append(revision_with_upload(3, sha256_)));
}

TEST_F(StoredApplication, AnImportChecksTheApplicationThatHostsWillRun) {
  ASSERT_EQ(run("old", {"journal", "export", "--to", export_}).exit_code, 0);
  const auto dry_run = [this](int version, int shards) {
    return run("new", {"journal", "import", "--from", export_, "--dry-run"},
               fmt::format("[application]\nversion = {}\n{}", version, orders_with(shards)));
  };
  const auto keeps_layout = testing::AllOf(HasSubstr("revision 2"), testing::Not(HasSubstr("resharded")));
  EXPECT_THAT(dry_run(5, 2).out, keeps_layout) << "the file is unchanged";
  EXPECT_THAT(dry_run(4, 3).out, keeps_layout) << "the file is outdated";
  EXPECT_THAT(dry_run(6, 3).out, HasSubstr("resharded from 4 to 3 shards"));
  const std::vector<std::string> copy{"journal", "import", "--from", export_, "--without-application"};
  std::vector<std::string> trial = copy;
  trial.emplace_back("--dry-run");
  EXPECT_THAT(run("new", trial, orders_with(2)).out, HasSubstr("resharded from 4 to 2 shards"));
  EXPECT_EQ(run("new", copy, orders_with(4)).exit_code, 0);
  EXPECT_EQ(host_on("new", key_).read().value(), History{});
}

TEST_F(StoredApplication, AnotherKeySignsOnlyWhatWasReviewed) {
  const std::filesystem::path other = root_.path() / "other";
  std::ofstream(other) << std::string(32, 'o');
  const std::string node = fmt::format("[node]\nmodule_key_file = '{}'\n", other.string());
  EXPECT_EQ(run("new", {"journal", "sign"}, node).exit_code, 0) << "any key fits a journal that is missing";
  EXPECT_EQ(run("old", {"journal", "sign"}, node).exit_code, 1);
  ASSERT_EQ(run("old", {"journal", "export", "--to", export_}).exit_code, 0);
  EXPECT_THAT(run("new", {"journal", "import", "--from", export_}, node).err, HasSubstr("journal sign"));
  const std::string digest = application::digest_of(original_.read().value());
  const command::Outcome review = run("new", {"journal", "sign", "--accept", "0"}, node);
  EXPECT_THAT(review.out, HasSubstr(sha256_));
  EXPECT_THAT(review.err, HasSubstr("--accept " + digest));
  EXPECT_FALSE(host_on("new", other).read());
  EXPECT_EQ(run("new", {"journal", "sign", "--accept", digest}, node).exit_code, 0);
  EXPECT_TRUE(host_on("new", other).fetch(sha256_));
  std::ofstream(other) << std::string(32, 'k') << '\n' << std::string(32, 'o');
  EXPECT_EQ(run("new", {"journal", "sign"}, node).exit_code, 0) << "a rotation needs no review";
  EXPECT_TRUE(host_on("new", key_).read());
}

TEST_F(StoredApplication, DamagedRevisionsCanBeDiscarded) {
  std::ofstream(root_.path() / "old/shards/_application/0/2") << std::string(512, 'x');
  EXPECT_THAT(original_.read().error().message, HasSubstr("shoal journal delete _application"));
  EXPECT_NE(run("old", {"journal", "export", "--to", export_}).exit_code, 0);
  EXPECT_EQ(run("old", {"journal", "delete", "_application", "--yes"}).exit_code, 0);
  EXPECT_TRUE(host_on("old", key_).append(revision_by_path(1)));
}

}  // namespace
}  // namespace shoal::control
