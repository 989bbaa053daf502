// Goal: an alarm takes effect once, after the watermark has passed it, and holds the watermark until then;
// only timed turns set alarms and pass on their time. Rows expire by the same times. Method: fakes, with the
// watermark set by hand.

#include <functional>
#include <map>
#include <set>
#include <string>

#include "host/api/entities.hpp"
#include "host/engine/inputs/due_turns.hpp"
#include "host/features/inspection/lane/entity_details.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

// "set TIME" sets the alarm. "keep TIME" puts a row that expires then, "find" seeks it, and "drop" erases it.
// The type is its own upstream.
class AlarmTurnsPart : public DeliveryPart {
 protected:
  AlarmTurnsPart() {
    self = this;
    table_.size = sizeof table_;
    table_.flags = SHOAL_ENTITY_TYPE_ROWS;
    table_.receive = receive;
    table_.on_alarm = [](void*, void*, const shoal_turn* turn) {
      self->fired_.push_back(fmt::format("{} {}", to_view(turn->entity_id), turn->event_time_ms));
      return self->on_alarm_(turn);
    };
    TypePolicy policy;
    policy.is_timed = true;
    policy.upstream = {type_};
    policy.erase_after = std::chrono::hours(1);
    open_durable(policy);
  }

  // Runs a record that another shard has forwarded.
  void give(std::string_view id, std::string_view body, shoal_timing timing = SHOAL_TIMING_TIMED) {
    shoal_record record{};
    record.key = to_bytes(id);
    record.value = to_bytes(body);
    record.header = [](auto, auto, auto) -> shoal_status { return SHOAL_STATUS_NOT_FOUND; };
    record.timing = timing;
    record.event_time_ms = record_time_ms_;
    std::string bytes;
    encode_forwarded_record(bytes, record, {});
    const TellMark mark{
        .source = 1, .peer_type = type_, .peer_shard = ShardId{1}, .number = given_++, .is_forward = true};
    EnvelopeBuffer buffer;
    const Envelope& tell = buffer.add({.type = type_,
                                       .message = modules::message_number("do"),
                                       .id = id,
                                       .hash = hash_of(id),
                                       .body = to_bytes(bytes),
                                       .tell = &mark});
    const Outflow::Turns turns(outflow_);
    shard().tells().arrivals().classify(mark);
    shard().tells().arrivals().taken(mark);
    ASSERT_TRUE(tells_.run_forwarded(shard(), tell, ForwardedRecord(bytes), nullptr));
  }
  void advance(std::int64_t watermark_ms, std::int64_t for_ms = 0) {
    shard().wakeups().set_watermark(watermark_ms);
    for (; for_ms >= 0; for_ms -= 100) {
      due_.run_reminders();
      run_for_ms(0);
      if (for_ms > 0) pass_ms(100);
    }
  }
  shoal_status status_of(std::string_view body, std::int64_t time_ms,
                         shoal_timing timing = SHOAL_TIMING_TIMED) {
    record_time_ms_ = time_ms;
    give("a0", body, timing);
    run_for_ms(0);
    return set_status_;
  }
  bool has_row() { return shard().journal()->rows().has("a0"); }
  void log_output(std::int64_t time_ms, std::uint64_t epoch = 0) {
    shard().journal()->append_watermarks({epoch, time_ms, time_ms, time_ms});
  }
  Reminders& alarms() const { return shard().journal()->reminders(); }
  std::int64_t held_ms() const {
    return alarms().earliest_alarm().value_or(Reminders::Alarm{"", -1}).time_ms;
  }
  void end_alarms_with(shoal_status status) {
    on_alarm_ = [status](const shoal_turn*) { return status; };
  }

  DueTurns due_{ctx_, outflow_};
  std::function<shoal_status(const shoal_turn*)> on_alarm_ = [](auto) { return SHOAL_STATUS_OK; };
  Lines fired_;
  std::size_t changes_ = 0;  // to the alarms, by "set"
  std::int64_t record_time_ms_ = 10;
  shoal_status set_status_ = SHOAL_STATUS_OK;
  std::map<std::string, shoal_turn, std::less<>> last_turns_;  // by id
  std::set<std::uint64_t> origins_;

 private:
  static shoal_status receive(void* turns, void* slot, const shoal_turn* turn, std::uint32_t,
                              shoal_bytes body) {
    self->last_turns_[std::string(to_view(turn->entity_id))] = *turn;
    self->origins_.insert(turn->effects->origin(turn));
    const std::string_view command = to_view(body);
    if (command.starts_with("set ")) {
      self->set_status_ = turn->effects->set_alarm(turn, std::stoll(std::string(command.substr(4))));
      self->changes_ += self->ctx_.turn.durable()->reminders();
      return SHOAL_STATUS_OK;
    }
    const shoal_effects& effects = *turn->effects;
    shoal_row row{to_bytes("key"), to_bytes("value")};
    if (command.starts_with("keep ")) {
      self->set_status_ = effects.row_put_expiring(turn, &row, std::stoll(std::string(command.substr(5))));
    } else if (command == "find") {
      self->set_status_ = effects.row_seek(turn, null_bytes, SHOAL_SEEK_AFTER, &row);
    } else if (command == "drop") {
      self->set_status_ = effects.row_erase(turn, row.key);
    } else {
      return self->fake_.receive(turns, slot, turn, 0, body);
    }
    return SHOAL_STATUS_OK;
  }

  static inline AlarmTurnsPart* self;
  const shoal_entity_type fake_ = table_;
  std::uint64_t given_ = 0;
};

TEST_F(AlarmTurnsPart, TheEarlierTimeIsKeptAndFiresOnceWhenTheWatermarkExceedsIt) {
  for (const char* body : {"set 30", "set 20", "set 20", "set 40"}) give("a0", body);
  EXPECT_EQ(changes_, 2U) << "the others log nothing";
  give("b0", "set 15");
  advance(15);
  reopen_from_checkpoint(0);
  EXPECT_EQ(held_ms(), 15);
  advance(20);
  EXPECT_EQ(fired_, Lines{"b0 15"});
  close(0);
  open(0);
  advance(100);
  EXPECT_EQ(fired_, (Lines{"b0 15", "a0 20"}));
  EXPECT_EQ(held_ms(), -1);
}

TEST_F(AlarmTurnsPart, OnlyATimedTurnSetsAnAlarmAndNotBeforeItsOwnTime) {
  give("a0", "set 20", SHOAL_TIMING_UNTIMED);
  EXPECT_EQ(set_status_, SHOAL_STATUS_UNSUPPORTED);
  give("a0", "set 9");
  EXPECT_EQ(set_status_, SHOAL_STATUS_INVALID_ARGUMENT);
  tell("a0", "set 20");
  advance(0);
  EXPECT_EQ(set_status_, SHOAL_STATUS_UNSUPPORTED);
  EXPECT_EQ(held_ms(), -1);
}

TEST_F(AlarmTurnsPart, OnlyATimedTurnPassesItsTimeToMessages) {
  const auto seen_by_receiver = [this](std::string_view id, std::string_view body, shoal_timing timing) {
    last_turns_.clear();
    give(id, body, timing);
    advance(0, 100);
    return std::pair(last_turns_.at("b1").timing == SHOAL_TIMING_TIMED, last_turns_.at("b1").event_time_ms);
  };
  EXPECT_THAT(seen_by_receiver("a0", "tell", SHOAL_TIMING_TIMED), testing::Pair(true, 10));
  EXPECT_THAT(seen_by_receiver("c0", "tell", SHOAL_TIMING_UNTIMED), testing::Pair(false, -1));
  EXPECT_EQ(origins_.size(), 3U) << "one partition and two senders";
  EXPECT_THAT(seen_by_receiver("a0", "ask reply", SHOAL_TIMING_TIMED), testing::Pair(false, 10));
  EXPECT_THAT(producer_.timestamps_ms, testing::ElementsAre(10)) << "on_reply has emitted it";
}

TEST_F(AlarmTurnsPart, ABackfillWaitsForNeitherTicksNorCommitsAndLetsRemindersRun) {
  on_alarm_ = [](const shoal_turn* turn) {
    turn->effects->set_alarm(turn, turn->event_time_ms + 2);
    turn->effects->set_alarm(turn, turn->event_time_ms + 1);
    return turn->effects->set_alarm(turn, turn->event_time_ms + 3);
  };
  give("a0", "set 10");
  give("a0", "remind");
  pass_ms(100);
  shard().wakeups().set_watermark(3'010);
  due_.run_reminders();
  EXPECT_LT(fired_.size(), 3'000U) << "other work comes in between";
  EXPECT_EQ(turns_of("a0 on_reminder"), 1);
  while (ctx_.shared_state.are_reminders_due && due_.run_reminders()) continue;
  EXPECT_EQ(fired_.size(), 3'000U);
  EXPECT_EQ(held_ms(), 3'010);
}

TEST_F(AlarmTurnsPart, AFailingOrParkedAlarmHoldsTheWatermarkUntilItIsFixedOrErased) {
  give("a0", "set 20");
  give("b0", "set 30");
  ASSERT_TRUE(shard().park("b0", 1));
  end_alarms_with(SHOAL_STATUS_FAILED);
  advance(100, 1'500);
  EXPECT_EQ(fired_, (Lines{"a0 20", "a0 20"}));
  EXPECT_EQ(held_ms(), 20);
  EXPECT_TRUE(alarms().earliest_alarm().value().has_failed);
  end_alarms_with(SHOAL_STATUS_OK);
  advance(100, alarm_pause_max_ms);
  EXPECT_EQ(held_ms(), 30);
  ASSERT_TRUE(shard().erase(ctx_.turn, "b0", now_ns_));
  EXPECT_EQ(held_ms(), -1);
}

TEST_F(AlarmTurnsPart, ARetriedAlarmKeepsItsTimeUntilItSucceedsOrIsSkipped) {
  give("a0", "set 20");
  give("b0", "set 30");
  end_alarms_with(SHOAL_STATUS_RETRY);
  advance(100, 1'000);
  EXPECT_EQ(held_ms(), 20);
  std::vector<Blockage> found;
  shard().input_skips().find(1, found);
  EXPECT_EQ(shard().input_skips().skip(found.at(0).name), 1U);
  advance(100);
  EXPECT_EQ(held_ms(), 30);
  fired_.clear();
  end_alarms_with(SHOAL_STATUS_OK);
  advance(100, 5'000);
  EXPECT_EQ(fired_, Lines{"b0 30"});
  close(0);
  open(0);
  EXPECT_EQ(held_ms(), -1);
}

TEST_F(AlarmTurnsPart, AnAlarmOvertakesQueuedInputWhichStaysTimed) {
  give("a0", "set 20");
  record_time_ms_ = 50;
  for (const char* body : {"stash", "unstash", "set 60"}) give("a0", body);
  advance(50);
  EXPECT_EQ(fired_, Lines{"a0 20"});
  EXPECT_EQ(held_ms(), 60);
}

TEST_F(AlarmTurnsPart, AlarmsAreDormantWhileTheModuleHasNoHandler) {
  give("a0", "set 20");
  give("b0", "set 30");
  const auto handler = std::exchange(table_.on_alarm, nullptr);
  advance(25);
  EXPECT_EQ(held_ms(), 20) << "another generation might still have one";
  shard().wakeups().follow_generations();
  advance(100, 2'000);
  EXPECT_EQ(held_ms(), -1);
  table_.on_alarm = handler;
  shard().wakeups().follow_generations();
  advance(100);
  EXPECT_EQ(fired_, (Lines{"a0 20", "b0 30"}));
}

TEST_F(AlarmTurnsPart, AnEntityWithAnAlarmShowsItAndDoesNotExpire) {
  give("a0", "set 20");
  give("b0", "count");
  advance(0);
  Expiry::Sweep sweep{INT64_MAX / 2, 10};
  shard().expiry().step(ctx_.turn, sweep, 10);
  EXPECT_EQ(shard().entity_count(), 1U);
  management::EntityState shown;
  show_entity(
      ctx_, outflow_, &shard(), "a0", [&](auto result) { shown = result.value(); }, nullptr);
  advance(0);
  EXPECT_EQ(shown.alarm_ms, 20);
  EXPECT_TRUE(shown.reminders.empty());
}

TEST_F(AlarmTurnsPart, ATimedTurnSeesRowsByItsOwnTimeAndAnyOtherByTheHorizon) {
  EXPECT_EQ(status_of("keep 20", 10, SHOAL_TIMING_UNTIMED), SHOAL_STATUS_UNSUPPORTED);
  EXPECT_EQ(status_of("keep 9", 10), SHOAL_STATUS_INVALID_ARGUMENT);
  EXPECT_EQ(status_of("keep " + std::to_string(INT64_MAX), 10), SHOAL_STATUS_OK);
  reopen_from_checkpoint(0);
  EXPECT_TRUE(has_row());
  EXPECT_EQ(status_of("keep 20", 10), SHOAL_STATUS_OK);
  EXPECT_EQ(status_of("find", 21), SHOAL_STATUS_NOT_FOUND);
  EXPECT_EQ(status_of("drop", 21), SHOAL_STATUS_NOT_FOUND);
  EXPECT_EQ(status_of("find", 20), SHOAL_STATUS_OK);
  log_output(20);
  EXPECT_EQ(status_of("find", 21, SHOAL_TIMING_UNTIMED), SHOAL_STATUS_OK);
  log_output(21);
  EXPECT_EQ(status_of("find", 0, SHOAL_TIMING_UNTIMED), SHOAL_STATUS_NOT_FOUND);
}

TEST_F(AlarmTurnsPart, AnEntityWithOnlyExpiringRowsLeavesNothing) {
  for (const char* body : {"keep 20", "find", "set 20"}) status_of(body, 10);
  close(0);
  open(0);
  advance(21);
  EXPECT_EQ(fired_, Lines{"a0 20"});
  due_.passivate_idle();
  EXPECT_EQ(shard().entity_count(), 1U) << "it stays while it has rows";
  log_output(21);
  due_.passivate_idle();
  EXPECT_EQ(shard().entity_count() + shard().states().ledger().size() + shard().journal()->rows().size(), 0U);
  close(0);
  open(0);
  EXPECT_EQ(shard().erase(ctx_.turn, "a0", now_ns_).error().code, ErrorCode::not_found);
}

TEST_F(AlarmTurnsPart, AResetKeepsTheHorizonUntilItEndsAndThenLetsOldTimesRunAgain) {
  const auto recover = [this] {
    close(0);
    open(0);
  };
  give("b0", "keep 30");
  status_of("keep 20", 10);
  log_output(21);
  for (const std::uint64_t epoch : {1U, 3U}) shard().journal()->set_epoch(epoch);
  recover();
  EXPECT_FALSE(has_row());
  EXPECT_TRUE(shard().journal()->rows().has("b0"));
  shard().journal()->set_epoch(4);
  recover();
  EXPECT_FALSE(has_row() || shard().journal()->rows().has("b0"));
  status_of("keep 20", 10);
  log_output(15, 6);  // the type adopts the epoch of another pipeline
  reopen_from_checkpoint(0);
  EXPECT_TRUE(has_row());
}

TEST_F(AlarmTurnsPart, AnOperatorsEditKeepsTheExpiry) {
  table_.parse_row_key = [](void*, shoal_bytes, shoal_bytes, const shoal_writer* key, const shoal_writer*) {
    return key->write(key->state, to_bytes("key"));
  };
  table_.describe_row = [](void*, const shoal_row* row, const shoal_writer* to) {
    const std::string json = fmt::format(R"({{"map":"m","key":1,"value":{}}})", row->value.size);
    return to->write(to->state, to_bytes(json));
  };
  table_.set_row = [](void*, const shoal_turn* turn, shoal_bytes key, shoal_bytes json) {
    const shoal_row row{key, json};
    return turn->effects->row_put(turn, &row);
  };
  status_of("keep 20", 10);
  ctx_.turn.begin(ShardId{0}, {"a0"});
  shard().journal()->begin(ctx_.turn);
  ctx_.turn.entity().type = &shard().generations().old_type();
  ASSERT_TRUE(draft_row(ctx_.turn, {.id = "a0", .map = "m", .key = "1", .value = "7"},
                        {management::EditMode::overwrite}));
  const Row* row = shard().journal()->rows().find("a0", "key");
  EXPECT_TRUE(row->value() == "7" && row->expiry().time_ms == 20);
  ctx_.turn.roll_back();
}

}  // namespace
}  // namespace shoal::engine
