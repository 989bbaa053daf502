// Goal: a checkpoint keeps its bytes, its order and its steps. Method: every table has content, and the size
// and hash of each log record are pinned.

#include <fmt/core.h>
#include <gtest/gtest.h>

#include <array>
#include <string>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/shard_log/shard_journal.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

// Each line is a step, and each word a log record: KIND:SIZE:HASH.
constexpr std::string_view pinned_steps =
    "- 4:36:1c56566d 12:55:0206f1f0 14:40:73afd1b9\n"
    "- 13:1682:d0591502\n"
    "- 13:1129:41be9107 5:302:80969ffe\n"
    "- 5:62:47e748a1 9:1747:39615491\n"
    "- 9:987:22ba4913\n"
    "- 5:769:f33b8e7b\n"
    "- 5:507:60dc5a10 5:970:5b333818\n"
    "- 5:823:f4682e7e 5:1049:9bf494eb\n"
    "- 5:713:dd8b27bd\n"
    "-\n"
    "- 5:279:06215919 5:160:229307f2 5:2051:46eef0d1 5:1551:8ef97640 5:1025:905149d0 5:1025:faaa07c1"
    " 5:943:ca5b7b14 6:37:7490a514\n";

class CheckpointBytesTest : public WithFakeLane {
 protected:
  CheckpointBytesTest() {
    journal_.claim();
    journal_.claimed(claim_at(1), 0);
    replay_emit("removed sink", 0);
    replay_emit(dead_letters_prefix, 1);
    journal_.recovered();
    journal_.renew();  // stands for the log record of the emits
    journal_.transactions().replay({"producer", journal::Sequence{9}, journal::Sequence{3}, "journal"});
    journal_.watermarks().replay({.epoch = 2, .partitions_ms = 30, .input_ms = 20, .output_ms = 10});
    for (std::uint32_t number = 1; number <= 70; ++number) add_entity(number);
  }

  void replay_emit(std::string_view sink, std::uint32_t index) {
    const std::string id = fmt::format("journal/note/0/1/{}", index);
    const std::array headers = {journal::Header{emit_id_header, id}};
    journal_.emits().replay({journal::Sequence{1}, index}, {sink, "key", "value", headers, 5});
  }

  // With 70 such entities, no table fits into one step.
  void add_entity(std::uint32_t number) {
    const std::string id = fmt::format("entity {:>30}", number);
    const std::array times = {journal::ChangeTime{id, number}};
    const std::array asks = {journal::OpenAsk{number, 1'000, id}};
    journal_.last_changes()->apply(journal::ChangeTimes{times});
    journal_.requests().letters().ledger().apply({journal::LetterEvent::issued, number, 1, 2});
    journal_.remembered().add(id, hash_of(id));
    if (number % 3 == 0) journal_.reminders().apply(id, {"wake", number, "content"});
    if (number % 2 == 0) journal_.rows().put(id, "key", "value");
    journal_.requests().window().put(
        {number, 2}, {.check = 3, .retention_ms = 1'000, .outcome = {RequestState::done}, .is_logged = true});
    journal_.positions().add_logged(journal::SourcePosition{source_number, 0, 2 * std::int64_t{number}});
    TellWindows& windows = journal_.tells().windows();
    windows.add(windows.window_of("peer", {}, 0), {id, "do", "body"}, 0);
    journal_.asks().replay(asks);
  }

  void note_step() {
    std::string words;
    for (; noted_ < log_.size(); ++noted_) {
      const std::string_view bytes = log_.encoded(noted_ + 1);
      words += fmt::format(" {}:{}:{:08x}", static_cast<int>(log_.at(noted_ + 1).header.kind), bytes.size(),
                           static_cast<std::uint32_t>(hash_of(bytes)));
    }
    steps_ += "-" + words + "\n";
  }

  ShardJournal journal_{{.type = type_,
                         .shard = {},
                         .remembers = true,
                         .expires = true,
                         .log = &log_,
                         .held = &held_,
                         .turn = &recorded_,
                         .outputs = &outputs_,
                         .tell_times = {}}};
  std::size_t noted_ = 1;
  std::string steps_;
};

TEST_F(CheckpointBytesTest, EveryTableIsWrittenAsPinned) {
  journal_.checkpoint().begin();
  note_step();
  while (!steps_.ends_with("-\n")) {
    ASSERT_FALSE(journal_.try_end_checkpoint()) << "it waits for the emit";
    note_step();
  }
  Outbox outbox;
  ASSERT_TRUE(journal_.emits().resend(outbox));
  journal_.emits().retain_foreign(outbox.front());
  EXPECT_TRUE(journal_.try_end_checkpoint());
  note_step();
  EXPECT_EQ(steps_, pinned_steps);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
