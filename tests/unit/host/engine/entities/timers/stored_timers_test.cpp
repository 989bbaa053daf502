// Goal: a durable entity's one-shot timer fires once, whatever happens to the entity or its shard, unless it
// is cancelled or replaced. Method: a lane with fakes, driven by hand, and entities that run scripts.

#include "host/engine/shard_tables/stored_timers.hpp"

#include <sstream>
#include <string>
#include <utility>

#include "host/engine/inputs/due_turns.hpp"
#include "tests/unit/host/engine/inputs/delivery_part.hpp"

namespace shoal::engine {
namespace {

class StoredTimersPart : public DeliveryPart {
 protected:
  // A message is a script, and so is a timer's payload. A constructor runs `constructor_script`.
  StoredTimersPart() {
    constructor_script.clear();
    refusal = SHOAL_STATUS_OK;
    construct = table_.construct;
    table_.construct = [](void* turns, void* slot, const shoal_turn* turn) {
      construct(turns, slot, turn);
      return run(turn, constructor_script);
    };
    table_.receive = [](void*, void*, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
      return run(turn, to_view(body));
    };
    table_.on_timer = [](void* turns, void*, auto turn, auto name, auto next) {
      static_cast<Lines*>(turns)->emplace_back(to_view(name));
      return refusal != SHOAL_STATUS_OK ? std::exchange(refusal, SHOAL_STATUS_OK)
                                        : run(turn, to_view(next->payload));
    };
    table_.on_stop = nullptr;
  }

  // The words are `once NAME MS`, `chain NAME MS` (whose payload is the rest of the script), `every NAME MS`,
  // `remind NAME MS`, `cancel NAME`, `forget NAME` (a reminder), `passivate`, `stop`, `erase` and `fail`.
  static shoal_status run(const shoal_turn* turn, std::string_view script) {
    const shoal_effects& effects = *turn->effects;
    std::istringstream words{std::string(script)};
    shoal_status status = SHOAL_STATUS_OK;
    for (std::string verb, name, rest; status == SHOAL_STATUS_OK && words >> verb;) {
      std::uint32_t ms = 0;
      const bool sets_timer = verb == "once" || verb == "chain" || verb == "every";
      if (sets_timer || verb == "remind") words >> name >> ms;
      if (verb == "cancel" || verb == "forget") words >> name;
      if (verb == "chain") std::getline(words, rest);
      const shoal_timer timer{sizeof timer,          0, to_bytes(name), ms, verb == "every" ? ms : 0,
                              {0, 0, to_bytes(rest)}};
      const shoal_reminder reminder{sizeof reminder, 0, to_bytes(name), turn->now_ns / ns_per_ms + ms, 0, {}};
      if (sets_timer) status = effects.set_timer(turn, &timer);
      if (verb == "remind") status = effects.set_reminder(turn, &reminder);
      if (verb == "cancel") status = effects.cancel_timer(turn, to_bytes(name));
      if (verb == "forget") status = effects.cancel_reminder(turn, to_bytes(name));
      if (verb == "passivate") status = effects.passivate(turn);
      if (verb == "stop") status = effects.stop(turn);
      if (verb == "erase") status = effects.erase(turn);
      if (verb == "fail") status = SHOAL_STATUS_FAILED;
    }
    return status;
  }

  void send(const std::string& script) {
    tell("a0", script);
    run_for_ms(0);
  }
  // Stored timers get their chance before those in memory.
  Lines fired_within_ms(std::int64_t ms) {
    for (; ms > 0; ms -= 100) {
      pass_ms(100);
      due_.run_reminders();
      run_for_ms(0);
    }
    return std::exchange(turns_, {});
  }
  void reopen() {
    close(0);
    open(0);
  }
  std::size_t stored() const { return shard().journal()->reminders().size(); }

  static inline std::string constructor_script;
  static inline shoal_status refusal = SHOAL_STATUS_OK;  // the status of the next timer
  static inline decltype(shoal_entity_type::construct) construct = nullptr;
  DueTurns due_{ctx_, outflow_};
};

TEST_F(StoredTimersPart, AnActiveEntitysTimerFiresOnceWithoutWaitingForATick) {
  open_durable();
  send("once a 5 once b 200");
  pass_ms(5);
  ready_.run_timers();
  EXPECT_EQ(turns_, Lines{"a"});
  EXPECT_EQ(fired_within_ms(1'000), (Lines{"a", "b"}));
  reopen();
  EXPECT_EQ(fired_within_ms(1'000), Lines{});
}

TEST_F(StoredTimersPart, ItSurvivesPassivationAFailureAMoveAndACheckpoint) {
  open_durable();
  send("once passivated 5000 passivate");
  send("once failed 5100");
  send("once discarded 100 fail");
  run_for_ms(1'000);
  send("chain moved 5000 once next 1000");
  reopen();
  reopen_from_checkpoint(0);
  EXPECT_EQ(fired_within_ms(3'000), Lines{});
  EXPECT_EQ(fired_within_ms(2'300), (Lines{"passivated", "failed", "moved"}));
  reopen();
  EXPECT_EQ(fired_within_ms(5'000), Lines{"next"});
  EXPECT_EQ(stored(), 0U);
}

TEST_F(StoredTimersPart, ALaterIncarnationCancelsOrReplacesIt) {
  open_durable();
  send("once cancelled 100 once later 100 once periodic 100 once brief 100 cancel brief");
  reopen();
  send("cancel cancelled once later 1000 every periodic 100");
  reopen();
  EXPECT_EQ(fired_within_ms(900), Lines{});
  EXPECT_EQ(fired_within_ms(1'000), Lines{"later"});
}

TEST_F(StoredTimersPart, CancellingAnUnknownTimerAndSettingAPeriodicOneLogNothing) {
  open_durable();
  send("once a 100");
  const std::uint64_t appended = shard().journal()->appended();
  send("cancel unknown every periodic 100");
  EXPECT_EQ(shard().journal()->appended(), appended);
}

TEST_F(StoredTimersPart, StoppingOrErasingTheEntityCancelsIt) {
  open_durable();
  send("once a 100 remind z 100 passivate");
  send("once b 100 stop");
  reopen();
  EXPECT_EQ(fired_within_ms(1'000), Lines{"a0 on_reminder"});
  send("once a 100");
  send("once b 100 erase");
  reopen();
  EXPECT_EQ(fired_within_ms(1'000), Lines{});
}

TEST_F(StoredTimersPart, RemindersHaveSeparateNames) {
  open_durable();
  send("once a 100 remind a 200 once b 300 forget b remind c 400 cancel c");
  send("remind " + reminder_of_timer("a") + " 900");
  run_for_ms(0);
  send("forget " + reminder_of_timer("b"));
  EXPECT_EQ(fired_within_ms(5'000), (Lines{"a", "a0 on_reminder", "b", "a0 on_reminder"}));
}

TEST_F(StoredTimersPart, ATurnThatFailsOrAsksForARetryIsRepeatedUntilItSucceeds) {
  open_durable();
  for (const shoal_status status : {SHOAL_STATUS_FAILED, SHOAL_STATUS_RETRY}) {
    for (const char* script : {"once a 100", "once a 100 passivate"}) {
      refusal = status;
      send(script);
      EXPECT_EQ(fired_within_ms(10'000), (Lines{"a", "a"})) << status << ", " << script;
      EXPECT_EQ(stored(), 0U);
    }
  }
}

TEST_F(StoredTimersPart, AConstructorsTimerStaysInMemoryAlsoIfItSetsItselfAgain) {
  constructor_script = "chain poll 100 once poll 1000 once other 1000";
  open_durable();
  send("");
  EXPECT_EQ(stored(), 0U);
  EXPECT_EQ(fired_within_ms(100), Lines{"poll"});
  send("passivate");
  constructor_script.clear();
  EXPECT_EQ(fired_within_ms(2'000), Lines{"other"});
}

TEST_F(StoredTimersPart, AConstructorsTimerThatItHasReplacedDoesNotFireAsWell) {
  constructor_script = "once idle 1000";
  open_durable();
  send("once idle 500 passivate");
  EXPECT_EQ(fired_within_ms(500), Lines{"idle"});
  EXPECT_EQ(fired_within_ms(2'000), Lines{});
  send("once idle 500 passivate");
  send("");
  EXPECT_EQ(fired_within_ms(500), Lines{"idle"});
  EXPECT_EQ(fired_within_ms(2'000), Lines{});
}

TEST_F(StoredTimersPart, ItIsDroppedIfTheModuleHasNoHandler) {
  table_.on_timer = nullptr;
  open_durable();
  std::string content;
  append_content({}, content);
  shard().journal()->reminders().apply("a0", {reminder_of_timer("a"), 0, content});
  EXPECT_EQ(fired_within_ms(100), Lines{});
  EXPECT_EQ(stored(), 0U);
}

}  // namespace
}  // namespace shoal::engine
