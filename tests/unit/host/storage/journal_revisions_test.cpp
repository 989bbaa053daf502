// Goal: the journal keeps each committed revision and its files, and nothing forged or damaged passes for
// one. Method: several stores on one directory, beside a writer that appends whatever the test says.
#include "host/storage/journal_revisions.hpp"

#include <gmock/gmock.h>

#include "host/application/stored_files.hpp"
#include "host/storage/file_journal.hpp"
#include "tests/unit/host/storage/revision_host.hpp"

namespace shoal::control {
namespace {

namespace fs = std::filesystem;
using application::history_blob_of;
using application::piece_of;
using journal::files_shard;
using journal::revisions_shard;

class JournalRevisionsTest : public testing::Test {
 protected:
  std::unique_ptr<ApplicationLogs> logs() const { return file_application_logs(journal_); }
  fs::path key_file(const std::string& name, const std::string& text) const {
    std::ofstream(root_.path() / name) << text;
    return root_.path() / name;
  }
  // Commits the records, and then crashes.
  void write_raw(ShardId shard, const std::vector<journal::RecordBody>& records) const {
    LogWait wait;
    const auto access = logs();
    ApplicationWriter writer(access->open(wait).value(), wait);
    application::FileIndex ignored;
    ASSERT_TRUE(writer.claim(shard, ignored));
    for (const journal::RecordBody& record : records) ASSERT_TRUE(writer.append(shard, record));
    ASSERT_TRUE(writer.commit(shard));
  }
  void write_history(const std::string& blob) const {
    write_raw(revisions_shard, {piece_of(application::history_blob, 0, 1, blob)});
  }
  std::vector<fs::path> segments() const {
    std::vector<fs::path> all;
    for (const auto& entry : fs::directory_iterator(journal_ / "data")) {
      if (entry.path().extension() != ".lock") all.push_back(entry.path());
    }
    return all;
  }
  void expect_refused(const fs::path& keys = {}) const {
    RevisionHost host(logs(), keys);
    EXPECT_EQ(failure_of(host.read()), ErrorCode::bad_config);
    EXPECT_EQ(failure_of(host.append(revision_by_path(3))), ErrorCode::bad_config);
  }

  const modules::TemporaryDirectory root_ = modules::TemporaryDirectory::make().value();
  const fs::path journal_ = root_.path() / "journal";
  const std::string key_ = std::string(32, 'k');
  const fs::path keys_ = key_file("key", key_ + "\n");
  RevisionHost one_{logs()};
  RevisionHost two_{logs()};
};

TEST_F(JournalRevisionsTest, AnAppendMustFollowTheLastRevision) { expect_compare_and_set(one_, two_); }

TEST_F(JournalRevisionsTest, OneOfTwoRacingWritersWins) { expect_one_winner_per_race(one_, two_, 10); }

TEST_F(JournalRevisionsTest, NeededFilesSurviveAndOthersAreDeleted) {
  expect_needed_files_to_survive(one_, two_, 14);
  ASSERT_TRUE(two_.read());  // waits for the deletion
  LogWait wait;
  application::FileIndex index;
  ASSERT_TRUE(logs()->read(files_shard, index, wait));
  EXPECT_LT(index.files().size(), 10U);
}

TEST_F(JournalRevisionsTest, TheLogsStayBounded) {
  const std::string sha256 = one_.add_copy("code");
  for (std::uint64_t number = 1; number <= application::revisions_kept + 2; ++number)
    ASSERT_TRUE(one_.append(revision_with_upload(number, sha256)));
  EXPECT_EQ(one_.read().value().front().number, 3U);
  EXPECT_LT(segments().size(), 20U);
  EXPECT_EQ(two_.fetch(sha256).value(), "code");
}

TEST_F(JournalRevisionsTest, WhatACrashedWriterHasLeftIncompleteIsIgnored) {
  ASSERT_TRUE(one_.append(revision_by_path(1)));
  write_raw(revisions_shard, {journal::CheckpointBegin{}, piece_of(application::history_blob, 0, 2, "torn")});
  EXPECT_EQ(two_.read().value(), History{revision_by_path(1)});
  ASSERT_TRUE(two_.append(revision_by_path(2)));
  EXPECT_EQ(one_.read().value().size(), 2U);
}

TEST_F(JournalRevisionsTest, AReadDoesNotReportARevisionThatAClaimInProgressMayVoid) {
  write_history(history_blob_of({revision_by_path(1)}, {}, {}));
  const fs::path claims = journal_ / "shards/_application/0";
  EXPECT_EQ(one_.read().value().size(), 1U);
  EXPECT_FALSE(fs::exists(claims / "2"));
  std::ofstream(claims / "2").close();
  EXPECT_EQ(one_.read().value().size(), 1U);
  EXPECT_TRUE(fs::exists(claims / "3")) << "only a claim can settle it";
}

TEST_F(JournalRevisionsTest, ADamagedLogIsNeverEmpty) {
  ASSERT_TRUE(one_.append(revision_by_path(1)));
  ASSERT_TRUE(one_.read());
  std::fstream(segments().at(0), std::ios::in | std::ios::out).seekp(600).put('\xee');
  expect_refused();
  fs::remove(segments().at(0));
  EXPECT_EQ(failure_of(two_.read()), ErrorCode::bad_config);
  fs::remove_all(journal_ / "shards/_application");
  EXPECT_EQ(failure_of(one_.read()), ErrorCode::bad_config) << "it has seen a revision";
}

TEST_F(JournalRevisionsTest, ACheckpointWithoutRevisionsIsDamage) {
  write_raw(revisions_shard,
            {journal::Renew{}, journal::CheckpointBegin{}, journal::CheckpointEnd{journal::Sequence{2}}});
  expect_refused();
}

TEST_F(JournalRevisionsTest, ForgedUnsignedAndReplayedRevisionsAreRefused) {
  RevisionHost host(logs(), keys_);
  ASSERT_TRUE(host.append(revision_by_path(1)));
  ASSERT_TRUE(host.append(revision_by_path(2)));
  EXPECT_EQ(host.read().value().size(), 2U);
  EXPECT_EQ(failure_of(one_.append(revision_by_path(3))), ErrorCode::bad_config) << "it would not sign";
  expect_refused(key_file("other", std::string(32, 'o')));
  write_history(history_blob_of({revision_by_path(1)}, journal::Sequence{1}, {key_}));
  expect_refused(keys_);
  write_history(history_blob_of({revision_by_path(1), revision_by_path(2)}, {}, {}));
  expect_refused(keys_);
}

TEST_F(JournalRevisionsTest, AnEarlierRecordThatIsAppendedAgainIsRefused) {
  const std::string blob = history_blob_of({revision_by_path(1)}, {}, {});
  const journal::RecordBody body = piece_of(application::history_blob, 0, 1, blob);
  application::HistoryReader reader;
  for (const std::uint64_t sequence : {1, 2, 1}) {
    EXPECT_TRUE(reader.result());
    std::string bytes(journal::encoded_bytes(body), '\0');
    journal::encode({{}, journal::Epoch{1}, journal::Sequence{sequence}, journal::kind_of(body)}, body,
                    bytes.data());
    reader.record({}, bytes);
  }
  EXPECT_EQ(failure_of(reader.result()), ErrorCode::refused);
}

TEST_F(JournalRevisionsTest, AForgedFileIsNotReturned) {
  RevisionHost host(logs(), keys_);
  const std::string genuine = host.add_copy("code");
  const std::string foreign = host.add_copy("evil");
  write_raw(files_shard, {piece_of(genuine, 0, 1, "evil")});
  ASSERT_TRUE(host.append(revision_with_upload(1, genuine)));
  EXPECT_EQ(host.fetch(genuine).value(), "code");
  write_raw(files_shard, {piece_of(foreign, 0, 1, "evil")});
  EXPECT_EQ(failure_of(host.fetch(foreign)), ErrorCode::not_found);
  std::ofstream(modules::copy_path(host.copies.path(), std::string(64, 'a'))) << "damaged";
  EXPECT_EQ(failure_of(host.append(revision_with_upload(2, std::string(64, 'a')))), ErrorCode::not_found);
}

TEST_F(JournalRevisionsTest, AKeyIsIntroducedAndRotatedBySigning) {
  ASSERT_TRUE(one_.append(revision_by_path(1)));
  RevisionHost host(logs(), keys_);
  EXPECT_THAT(host.read().error().message, testing::HasSubstr("shoal journal sign"));
  RevisionLog command({logs(), keys_});
  EXPECT_EQ(failure_of(command.sign({revision_by_path(1, "eve")})), ErrorCode::already_exists);
  ASSERT_TRUE(command.sign({revision_by_path(1)}));
  EXPECT_TRUE(host.read());
  const std::string next(40, 'n');
  key_file("key", next + "\n" + key_);
  ASSERT_TRUE(host.append(revision_by_path(2)));
  key_file("key", next);
  EXPECT_EQ(host.read().value().size(), 2U);
  EXPECT_EQ(failure_of(JournalRevisions::create({logs(), key_file("short", "secret")}, [] {})),
            ErrorCode::bad_config);
}

}  // namespace
}  // namespace shoal::control
