#pragma once
// Fakes for the parts of a shard's journal: a log in a vector, and an entity type without a module.

#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/recorder.hpp"
#include "host/engine/turns/partition_plan.hpp"
#include "journal/record_codec.hpp"

namespace shoal::engine::journal_parts_test {

// The log keeps its records encoded, since a body is only views.
class FakeLog final : public journal::LaneLog {
 public:
  void claim(journal::ClaimRequest) override {}
  void read(journal::LogShard, journal::ReadFrom) override {}
  void give_back(const journal::ReadChunk&) override {}
  void submit() override {}
  journal::ShardCommits* shard_commits() override { return commits; }
  bool has_capacity() const override { return true; }
  std::size_t record_bytes_max() const override { return 4096; }
  std::uint64_t retained_bytes(journal::LogShard) const override { return 0; }
  void close(journal::LogShard shard) override { append(shard, journal::Closed{}); }
  bool poll(journal::LogListener&) override { return false; }
  journal::Sequence append(journal::LogShard shard, const journal::RecordBody& body) override {
    std::string& bytes = records_.emplace_back(journal::encoded_bytes(body), '\0');
    EXPECT_LE(bytes.size(), record_bytes_max());
    const journal::Sequence sequence{records_.size()};
    journal::encode({shard, {}, sequence, journal::kind_of(body)}, body, bytes.data());
    return sequence;
  }

  std::size_t size() const { return records_.size(); }
  std::string_view encoded(std::size_t sequence) const { return records_.at(sequence - 1); }
  // The record lives until the next one is asked for.
  const journal::Record& at(std::size_t sequence) {
    return *decoder_.decode(records_.at(sequence - 1)).value();
  }
  template <class Body>
  const Body& body(std::size_t sequence) {
    return std::get<Body>(at(sequence).body);
  }

  journal::ShardCommits* commits = nullptr;

 private:
  std::vector<std::string> records_;
  journal::RecordDecoder decoder_;
};

inline ClockReading clocks_at(std::int64_t now_ns) { return {now_ns, now_ns, now_ns}; }

inline journal::Claimed claim_at(std::uint64_t next) {
  journal::Claimed outcome;
  outcome.next = journal::Sequence{next};
  return outcome;
}

inline shoal_record record_at(std::int64_t offset) {
  shoal_record record{};
  record.offset = offset;
  record.value = to_bytes(std::string_view("value"));
  record.header = [](const shoal_record*, std::uint32_t, shoal_header*) -> shoal_status {
    return SHOAL_STATUS_NOT_FOUND;
  };
  return record;
}

// The slot of a "note" is a std::string, which is also its state.
inline shoal_entity_type note_table() {
  static const shoal_event_type event{sizeof(shoal_event_type), 3, "noted", SHOAL_CODEC_BYTES, 0};
  shoal_entity_type table{};
  table.name = "note";
  table.events = &event;
  table.event_count = 1;
  table.apply = [](void*, void*, std::uint32_t, std::uint32_t, shoal_bytes) -> shoal_status {
    return SHOAL_STATUS_OK;
  };
  table.save = [](void*, const void* slot, const shoal_writer* to) {
    return to->write(to->state, to_bytes(*static_cast<const std::string*>(slot)));
  };
  return table;
}

// The fixture has what a lane lends to a journal, and plays the behaviour in a turn.
class WithFakeLane : public testing::Test {
 protected:
  static constexpr std::uint32_t source_number = 7;

  WithFakeLane() {
    recorded_.set_source({source_number, Offset{0}, &plan_});
    turn_.entity().type = type_.get();
  }

  void start_turn(std::int64_t offset) {
    turn_.begin({}, {"a", RecordView{&records_.emplace_back(record_at(offset))}, PartitionOffset{0}});
  }
  void emit(std::string_view value) { turn_.send({0, 0, null_bytes, to_bytes(value), {}, -1}); }
  void persist(std::string_view event) {
    shoal_turn abi{};
    recorded_.accept_events(*type_, &slot_);

    EXPECT_EQ(recorded_.persist(abi, 0, to_bytes(event)), SHOAL_STATUS_OK);
  }

  const shoal_entity_type table_ = note_table();
  const std::shared_ptr<const modules::EntityType> type_ =
      std::make_shared<modules::EntityType>(nullptr, table_, nullptr);
  const SinkNames outputs_{"out", "letters"};
  PartitionPlan plan_{"topic", {}, {}, 1, {}};
  FakeLog log_;
  HeldOutputs held_;
  DurableTurn recorded_;
  Turn turn_{Turn::Options{}};
  std::deque<shoal_record> records_;
  std::string slot_;
  DurableState state_;
};

// The fixture adds the parts below a recorder, on an open log that is empty.
class WithOpenLog : public WithFakeLane {
 protected:
  static constexpr std::size_t turn_bytes_max = 4096;

  WithOpenLog() {
    ownership_.claim();
    ownership_.claimed(claim_at(1), 0);
    ownership_.recovered();
    emits_.claimed(claim_at(1));
  }

  void begin_turn(std::int64_t offset) {
    start_turn(offset);
    turn_.send_to(held_.open().outputs, &recorded_);
    recorded_.begin({.reminders = &reminders_, .bytes_max = SIZE_MAX, .record = &records_.back()});
    turn_.set_tag(next_.number_emits(recorded_));
  }

  LogOwnership ownership_{LogOwnership::Options{}};
  LogAppender appender_{&log_, {}, ownership_, nullptr, {.bytes_max = turn_bytes_max}};
  Positions positions_{ownership_};
  PendingEmits emits_{"note", {}, &outputs_};
  ShardTells tells_{{"note", {}, {}, {}}, positions_.logged()};
  OpenAsks asks_;
  ShardRequests requests_{{}, journal::answer_bytes_max};
  Reminders reminders_;
  const std::string module_version_ = "1.2";
  NextRecord next_{{appender_, positions_, emits_, tells_, asks_, requests_, reminders_, &held_, &outputs_,
                    module_version_}};
};

}  // namespace shoal::engine::journal_parts_test
