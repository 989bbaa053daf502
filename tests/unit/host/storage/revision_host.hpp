#pragma once
// A host's JournalRevisions with blocking calls, and the scenarios that both kinds of log must pass.

#include <gtest/gtest.h>

#include <cstdint>
#include <fstream>
#include <optional>
#include <span>

#include "host/modules/module_file.hpp"
#include "host/modules/temporary_directory.hpp"
#include "host/storage/journal_revisions.hpp"
#include "tests/unit/host/application/sample_revisions.hpp"
#include "tests/waiting.hpp"

namespace shoal::control {

using application::History;
using application::revision_by_path;
using application::revision_with_upload;

template <class Value>
std::optional<ErrorCode> failure_of(const Result<Value>& result) {
  return result ? std::nullopt : std::optional(result.error().code);
}

class RevisionHost {
 public:
  explicit RevisionHost(std::unique_ptr<ApplicationLogs> logs, const std::filesystem::path& key_file = {})
      : store(JournalRevisions::create({std::move(logs), key_file, copies.path()}, [] {}).value()) {}

  // Returns the file's hash.
  std::string add_copy(const std::string& content) const {
    std::string sha256 = modules::sha256_of(std::as_bytes(std::span(content)));
    std::ofstream(modules::copy_path(copies.path(), sha256)) << content;
    return sha256;
  }
  Result<History> read() {
    return await<History>([this](const auto& done) { store->read(done); });
  }
  Result<void> append(const application::Revision& revision) {
    return await<void>([&](const auto& done) { store->append(revision, done); });
  }
  Result<std::string> fetch(const std::string& sha256) {
    SHOAL_TRY(bytes, await<std::vector<std::byte>>([&](const auto& done) { store->fetch(sha256, done); }));
    return std::string(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  }

  const modules::TemporaryDirectory copies = modules::TemporaryDirectory::make().value();
  std::unique_ptr<JournalRevisions> store;

 private:
  template <class Value, class Start>
  Result<Value> await(const Start& start) {
    const auto result = std::make_shared<std::optional<Result<Value>>>();
    start([result](Result<Value> outcome) { result->emplace(std::move(outcome)); });
    const bool has_ended = comes_true([&] {
      store->poll();
      return result->has_value();
    });
    if (!has_ended) return error(ErrorCode::deadline, "no callback");
    return std::move(**result);
  }
};

inline void expect_compare_and_set(RevisionHost& one, RevisionHost& two) {
  EXPECT_EQ(one.read().value(), History{});
  ASSERT_EQ(failure_of(one.append(revision_by_path(7))), std::nullopt) << "an empty log accepts any number";
  EXPECT_EQ(failure_of(two.append(revision_by_path(7, "bob"))), ErrorCode::already_exists);
  EXPECT_EQ(failure_of(two.append(revision_by_path(9))), ErrorCode::already_exists);
  ASSERT_TRUE(two.append(revision_by_path(8)));
  EXPECT_TRUE(one.append(revision_by_path(8))) << "repeating a committed append is safe";
  EXPECT_EQ(one.read().value(), (History{revision_by_path(7), revision_by_path(8)}));
}

inline void expect_one_winner_per_race(RevisionHost& one, RevisionHost& two, std::uint64_t races) {
  History won;
  for (std::uint64_t number = 1; number <= races; ++number) {
    const auto rival = std::make_shared<std::optional<Result<void>>>();
    two.store->append(revision_by_path(number, "bob"),
                      [rival](Result<void> done) { *rival = std::move(done); });
    const Result<void> own = one.append(revision_by_path(number));
    ASSERT_TRUE(two.read());
    ASSERT_NE(own.has_value(), rival->value().has_value());
    const Error& loss = own ? rival->value().error() : own.error();
    EXPECT_TRUE(loss.code == ErrorCode::already_exists || loss.code == ErrorCode::unavailable)
        << loss.message;
    won.push_back(revision_by_path(number, own ? "ada" : "bob"));
  }
  EXPECT_EQ(one.read().value(), won);
}

// The first file takes more than the log's buffers, and stays needed. Each later one has two pieces.
inline void expect_needed_files_to_survive(RevisionHost& one, RevisionHost& two, std::uint64_t deployments) {
  const std::string large = std::string(10 * application::piece_bytes, 'x');
  const std::string large_hash = one.add_copy(large);
  EXPECT_EQ(failure_of(two.append(revision_with_upload(1, large_hash))), ErrorCode::not_found);
  EXPECT_EQ(two.read().value(), History{});
  ASSERT_TRUE(one.append(revision_with_upload(1, large_hash)));
  std::vector<std::string> hashes;
  const auto content = [](std::uint64_t number) {
    return std::string(application::piece_bytes, 'y') + std::to_string(number);
  };
  for (std::uint64_t number = 2; number < 2 + deployments; ++number) {
    hashes.push_back(two.add_copy(content(number)));
    application::Revision revision = revision_with_upload(number, hashes.back());
    revision.targets[0].replaces = deployment::File{large_hash, "2.0.0", 1};
    ASSERT_EQ(failure_of(two.append(revision)), std::nullopt);
    EXPECT_TRUE(one.fetch(hashes.back()).value() == content(number));
  }
  EXPECT_TRUE(two.fetch(large_hash).value() == large);
  EXPECT_TRUE(two.fetch(hashes[deployments - application::files_kept]));
  EXPECT_EQ(failure_of(two.fetch(hashes[deployments - application::files_kept - 1])), ErrorCode::not_found);
}

}  // namespace shoal::control
