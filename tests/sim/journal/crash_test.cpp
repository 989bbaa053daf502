// Goal: whenever the power fails, all that counted is read by the next owner, and nothing that is void.
// Method: an owner on a disk in memory; before every call that changes the disk, a copy of it loses its
// power: with nothing, everything, or a drawn choice of what was not synced. A new owner recovers from each
// copy, and another one after the power has failed again.
#include <gtest/gtest.h>

#include <random>

#include "tests/sampling.hpp"
#include "tests/sim/journal/memory_disk.hpp"
#include "tests/sim/journal/owner.hpp"

namespace shoal::sim {
namespace {

using journal::ClaimRefused;
using journal::CommitOutcome;
using journal::CommitState;

constexpr std::uint64_t segment_bytes = 6 * 1024;
constexpr std::uint32_t shards = 2;

std::uint64_t draws_per_call() { return wants_full_counts() ? 40 : 2; }

// What the oracle outside knows of a shard.
struct Known {
  Texts appended;               // whatever was tried, by its sequence
  std::uint64_t committed = 0;  // all up to here has been answered
};

class CrashTest : public testing::Test {
 protected:
  CrashTest() {
    disk_.set_hook([this](const DiskCall& call) {
      renames_ += call.call == Call::rename ? 1 : 0;
      if (changes(call.call) && !HasFatalFailure()) {
        ++calls_;
        fail_the_power(disk_);
      }
      return Fault::none;
    });
  }

  // The texts of a new owner begin with all that counted, and go on with what was tried only. What it has
  // read counts from then on, as what it appends: `found` has what the owner before it had, and then what it
  // has.
  void recover(MemoryDisk& disk, std::uint32_t process, const char* how,
               std::map<std::uint32_t, Texts>& found) {
    const auto storage = disk.process(process);
    Owner owner(*storage, segment_bytes, [this] { return random_(); });
    const auto opened = owner.open();
    ASSERT_TRUE(opened) << how << opened.error().message;
    for (std::uint32_t shard = 0; shard < shards; ++shard) {
      const auto claim = owner.claim(shard);
      const auto* refused = std::get_if<ClaimRefused>(&claim);
      ASSERT_EQ(refused, nullptr) << how << calls_ << " " << refused->message;
      const auto texts = owner.read(shard);
      ASSERT_TRUE(texts) << how << calls_ << " " << texts.error().message;
      const auto before = found.find(shard);
      if (before == found.end()) {
        check(texts.value(), known_[shard], how);
      } else {
        ASSERT_EQ(texts.value(), before->second) << how << calls_;
      }
      found[shard] = texts.value();
      // It goes on from there.
      found[shard][owner.append(shard, "after")] = "after";
      ASSERT_EQ(owner.commit().committed.size(), 1U);
    }
  }

  void check(const Texts& texts, const Known& known, const char* how) const {
    for (const auto& [sequence, text] : known.appended) {
      const auto found = texts.find(sequence);
      if (sequence <= known.committed) {
        ASSERT_NE(found, texts.end()) << how << calls_ << ": lost " << sequence;
      }
    }
    for (const auto& [sequence, text] : texts) {
      const auto tried = known.appended.find(sequence);
      ASSERT_NE(tried, known.appended.end()) << how << calls_ << ": nobody appended " << sequence;
      ASSERT_EQ(text, tried->second) << how << calls_;
    }
  }

  void fail_the_power(const MemoryDisk& disk) {
    if (tries_a_part() && calls_ % 4 != 0) return;
    const auto draw = [this](std::uint64_t below) { return random_() % below; };
    const auto once = [&](MemoryDisk::Unsynced unsynced, const char* how) {
      MemoryDisk left = disk.after_power_failure(unsynced, draw);
      std::map<std::uint32_t, Texts> found;
      recover(left, 1, how, found);
      if (HasFatalFailure()) return;
      MemoryDisk again = left.after_power_failure(MemoryDisk::Unsynced::is_drawn, draw);
      recover(again, 2, "again ", found);
    };
    once(MemoryDisk::Unsynced::is_lost, "lost ");
    once(MemoryDisk::Unsynced::is_retained, "kept ");
    for (std::uint64_t i = 0; i < draws_per_call(); ++i) once(MemoryDisk::Unsynced::is_drawn, "drawn ");
  }

  void append(Owner& owner, std::uint32_t shard, const std::string& text) {
    known_[shard].appended[owner.append(shard, text)] = text;
  }
  void commit(Owner& owner) { settle(owner.commit()); }
  void settle(const CommitOutcome& outcome) {
    ASSERT_EQ(outcome.state, CommitState::done) << outcome.message;
    for (const auto& committed : outcome.committed)
      known_[committed.shard.shard.value].committed = committed.through.value;
  }
  void claim_and_read(Owner& owner, std::uint32_t shard) {
    ASSERT_TRUE(std::holds_alternative<journal::Claimed>(owner.claim(shard)));
    ASSERT_TRUE(owner.read(shard));
  }

  std::mt19937_64 random_{11};
  std::map<std::uint32_t, Known> known_;
  std::uint64_t calls_ = 0;
  int renames_ = 0;
  MemoryDisk disk_;  // whose power fails before each of its changes
};

TEST_F(CrashTest, EveryPrefixRecovers) {
  for (std::uint32_t process = 1; process <= 4; ++process) {
    const auto storage = disk_.process(process);
    Owner owner(*storage, segment_bytes, [this] { return random_(); });
    ASSERT_TRUE(owner.open());
    for (std::uint32_t shard = 0; shard < shards; ++shard) claim_and_read(owner, shard);
    for (int i = 0; i < 14; ++i) {
      append(owner, 0, std::string(static_cast<std::size_t>(i % 5 * 100), 'a') + std::to_string(i));
      if (i % 3 == 0) append(owner, 1, "b" + std::to_string(i));
      if (i == 6 && (process == 2 || process == 3)) owner.append_checkpoint(process - 2);
      commit(owner);
      if (i % 4 == 0) {
        ASSERT_TRUE(owner.log().idle());
      }
      ASSERT_FALSE(HasFatalFailure());
    }
  }
  EXPECT_GT(calls_, 200U);
}

// As a lane's log does it: the next commit's records may be on the disk, or some of them, before its head is,
// and after.
TEST_F(CrashTest, EveryPrefixRecoversWhereRecordsAreWrittenAhead) {
  const auto storage = disk_.process(1);
  Owner owner(*storage, segment_bytes, [this] { return random_(); });
  ASSERT_TRUE(owner.open());
  for (std::uint32_t shard = 0; shard < shards; ++shard) claim_and_read(owner, shard);
  append(owner, 0, "first");
  for (int i = 0; i < 40; ++i) {
    owner.set_aside();
    append(owner, 0, std::string(static_cast<std::size_t>(i % 5 * 40), 'a') + std::to_string(i));
    if (i % 3 == 0) append(owner, 1, "b" + std::to_string(i));
    if (i % 15 == 14) owner.append_checkpoint(0);
    settle(owner.commit_aside(i % 4 == 0 ? Owner::Ahead::before_sync : Owner::Ahead::after_sync));
    ASSERT_FALSE(HasFatalFailure());
  }
  commit(owner);
  EXPECT_GT(calls_, 100U);
}

// What stood in a segment before is never what it holds now, nor the other way round.
TEST_F(CrashTest, EveryPrefixRecoversWhereSegmentsAreUsedAgain) {
  const auto storage = disk_.process(1);
  Owner owner(
      *storage, 3 * 1024, [this] { return random_(); }, 2);
  ASSERT_TRUE(owner.open());
  for (std::uint32_t shard = 0; shard < shards; ++shard) claim_and_read(owner, shard);
  for (int i = 0; i < 100; ++i) {
    append(owner, 0, std::to_string(i));
    if (i % 2 == 0) append(owner, 1, "b");
    if (i % 6 == 5) owner.append_checkpoint(0);
    if (i % 30 == 8) owner.append_checkpoint(1);
    commit(owner);
    ASSERT_FALSE(HasFatalFailure());
  }
  EXPECT_GT(renames_, 3);
}

}  // namespace
}  // namespace shoal::sim
