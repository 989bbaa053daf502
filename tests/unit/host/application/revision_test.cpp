// Goal: revisions and verdicts read back, malformed ones are refused, and trimming keeps what a host needs.
// Method: samples with every field set, cut at every byte; histories that are built by hand.
#include "host/application/revision.hpp"

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "host/application/verdict.hpp"
#include "tests/unit/host/application/sample_revisions.hpp"

namespace shoal::application {
namespace {

using testing::ElementsAre;

std::string hash_number(std::uint64_t number) { return fmt::format("{:064x}", number); }

Revision complete_revision() {
  Revision revision = revision_with_upload(8, hash_number(8));
  revision.note = "rollback to revision 6";
  revision.document.elements.push_back({config::Document::Kind::sink, "audit", {{"a", "1"}, {"b", "2"}}});
  deployment::Target& target = revision.targets[0];
  target.replaces = deployment::File{hash_number(7), "1.9.0", 7};
  target.share = 5;
  target.allowed.bits.set(1);
  target.is_rollback = true;
  target.since = 8;
  revision.definitions = {{"order", 3}};
  revision.consents = {"reset"};
  revision.file = AcceptedFile{12, revision_by_path(1).document};
  return revision;
}

TEST(Revision, ReadsBackWithEveryField) {
  Revision revision = complete_revision();
  revision.document.elements[0].keys["config.long"] = std::string(config::document_bytes_max, 'x');
  const Revision read = decode_revision(encode(revision)).value();
  EXPECT_EQ(read, revision);
  EXPECT_EQ(read.targets[0].file.version, "2.0.0");
  EXPECT_EQ(read.targets[0].file.revision, 8U);
  EXPECT_EQ(read.targets[0].replaces->revision, 7U);
}

TEST(Revision, AMalformedOneIsRefused) {
  const std::string bytes = encode(complete_revision());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_revision(bytes.substr(0, size))) << size;
  EXPECT_FALSE(decode_revision(encode(revision_by_path(0))));
  EXPECT_FALSE(decode_revision(encode(revision_with_upload(1, "../../etc/passwd"))));
  EXPECT_FALSE(decode_revision(encode(revision_by_path(1, std::string(revision_bytes_max, 'x')))));
  EXPECT_FALSE(decode_history(encode_history({revision_by_path(2), revision_by_path(2)})));
}

TEST(Revision, OneOfALaterVersionIsRefusedWhateverItContains) {
  const cluster::Build& build = cluster::this_build();
  Revision revision{7};
  revision.cluster_version = revision.required_version = build.version_max + 1;
  const History history{decode_revision(encode(revision) + "a new layout").value()};
  EXPECT_EQ(history.back(), revision);
  EXPECT_EQ(check_versions(history, build, "it").error().code, ErrorCode::bad_config);
}

TEST(Revision, TrimmingKeepsTheRevisionOfAFileThatIsBeingReplaced) {
  History history;
  for (std::uint64_t number = 1; number <= 70; ++number) {
    history.push_back(revision_with_upload(number, hash_number(number)));
    deployment::Target& target = history.back().targets[0];
    if (number == 4) target.file.sha256 = hash_number(3);  // the same file with other settings
    if (number > 4) target.replaces = deployment::File{hash_number(3), "2.0.0", 3};
    trim(history);
  }
  ASSERT_EQ(history.size(), revisions_kept + 1);
  EXPECT_EQ(history[0].number, 3U);
  EXPECT_EQ(history[1].number, 21U);
  EXPECT_THAT(target_files(history), ElementsAre(hash_number(3), hash_number(70)));
  EXPECT_THAT(needed_files(history), ElementsAre(hash_number(3), hash_number(66), hash_number(67),
                                                 hash_number(68), hash_number(69), hash_number(70)));
}

TEST(Revision, OnlyUploadedFilesAreNeeded) {
  History history{revision_by_path(1), revision_with_upload(2, hash_number(2))};
  history[1].targets[0].replaces = history[0].targets[0].file;
  EXPECT_THAT(needed_files(history), ElementsAre(hash_number(2)));
  history.push_back({3});
  EXPECT_THAT(target_files(history), ElementsAre());
  EXPECT_THAT(needed_files(history), ElementsAre(hash_number(2))) << "a rollback needs it";
}

TEST(Verdict, ReadsBackWithinItsLimits) {
  Verdict verdict{{"no such message"}, {{"orders", "reset", "its state changed"}}, {{"refunds", "8"}}};
  const std::string bytes = encode(verdict);
  EXPECT_EQ(decode_verdict(bytes).value(), verdict);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(decode_verdict(bytes.substr(0, size))) << size;
  verdict.problems.assign(problems_max + 1, std::string(explanation_bytes_max + 1, 'x'));
  EXPECT_EQ(decode_verdict(encode(verdict)).value().problems,
            std::vector(problems_max, std::string(explanation_bytes_max, 'x')));
}

}  // namespace
}  // namespace shoal::application
