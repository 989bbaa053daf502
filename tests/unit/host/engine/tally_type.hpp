#pragma once
// Tally: one generation of an entity type whose state is a text, with the knobs that tests of a replacement
// need. The body of "do" and of "extra" is one command:
//   +X (appends X), ?, timer (appends 't' in an hour), ask (asks "echo1", and appends 'r' with the reply),
//   stash (until `unstash`, then appends 's'), unstash, passivate, block, fail,
//   garbage (is undecodable), remind (appends 'm' in a reminder that is due at once),
//   tell COMMAND (to "echo1"), put KEY (puts a row), get KEY (appends 'y' if there is such a row, and 'n'
//   after any error)
// Whoever asks gets "NAME:TEXT". The constructor sets a timer that appends 'd' every day. Any thread.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <semaphore>
#include <string>
#include <vector>

#include "host/modules/entity_type.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine::tally {

inline constexpr std::uint64_t hour_ms = 3'600'000;

class Tally {
 public:
  struct Options {
    std::string name{};
    std::uint32_t state_version = 1;
    bool reverts = true;
    bool has_extra = false;    // which comes before "do"
    bool has_handlers = true;  // for timers and replies
    bool saves = true;
    bool blocks = false;
    char refused = 0;  // it can't load a text with this letter
    char refused_event = 0;
    std::uint64_t daily_ms = 24 * hour_ms;
    bool has_on_stop = true;
    std::string fails_after{};  // a handler fails once it has appended one of these letters
    char undecodable = 0;       // it can't decode a command with this letter
    char unsaved = 0;           // it can't save a text with this letter
    char unconstructed = 0;     // its constructor fails for an id with this letter
    std::shared_ptr<const modules::Generation> generation{};  // lends its stored shapes
    bool has_rows = false;
    bool describes = false;  // as an object with the member "text"
  };

  explicit Tally(Options options) : options_(std::move(options)) {
    if (options_.has_extra)
      messages_.push_back({sizeof(shoal_message_type), 0, "extra", SHOAL_CODEC_BYTES, 0});
    messages_.push_back({sizeof(shoal_message_type), 0, "do", SHOAL_CODEC_BYTES, 0});
    describe_object();
    describe_turns();
    if (options_.saves) describe_state();
    type = std::make_shared<const modules::EntityType>(options_.generation, table_, this);
  }

  std::shared_ptr<const modules::EntityType> type;
  std::atomic<int> objects{0};
  std::atomic<int> stops{0};
  std::atomic<int> blocked{0};
  std::counting_semaphore<> unblock{0};
  std::function<void(const std::string& text)> on_apply;

 private:
  struct Object {
    const Tally* owner;
    std::string text{};
    std::atomic<bool> is_in_turn{false};
  };

  static bool has(std::string_view text, char letter) { return text.find(letter) != text.npos; }
  static Tally& of(void* state) { return *static_cast<Tally*>(state); }
  Object& object(const void* slot) const {
    auto* found = static_cast<Object*>(const_cast<void*>(slot));
    SHOAL_ASSERT(found->owner == this);
    return *found;
  }
  static shoal_status set_timer(const shoal_turn* turn, std::string_view name, std::uint64_t delay_ms,
                                std::uint64_t interval_ms) {
    const shoal_timer timer{sizeof timer, 0, to_bytes(name), delay_ms, interval_ms, {}};
    return turn->effects->set_timer(turn, &timer);
  }
  shoal_status append(void* slot, const shoal_turn* turn, std::string_view more) const {
    if (turn->effects->persist(turn, 0, to_bytes(more)) == SHOAL_STATUS_UNSUPPORTED)
      object(slot).text += more;
    return more.find_first_of(options_.fails_after) == more.npos ? SHOAL_STATUS_OK : SHOAL_STATUS_FAILED;
  }

  void describe_object() {
    table_.size = sizeof table_;
    table_.execution = options_.blocks ? SHOAL_EXECUTION_BLOCKING : SHOAL_EXECUTION_LANE;
    if (options_.has_rows) table_.flags = SHOAL_ENTITY_TYPE_ROWS;
    table_.name = "tally";
    table_.slot_size = sizeof(Object) + 200 * options_.name.size();
    table_.slot_alignment = 8U << options_.name.size();
    table_.messages = messages_.data();
    table_.message_count = static_cast<std::uint32_t>(messages_.size());
    table_.construct = [](void* state, void* slot, const shoal_turn* turn) -> shoal_status {
      if (has(to_view(turn->entity_id), of(state).options_.unconstructed)) return SHOAL_STATUS_FAILED;
      new (slot) Object{&of(state)};
      ++of(state).objects;
      const std::uint64_t daily_ms = of(state).options_.daily_ms;
      return of(state).options_.has_handlers ? set_timer(turn, "d", daily_ms, daily_ms) : 0;
    };
    table_.destroy = [](void* state, void* slot) {
      SHOAL_ASSERT(!of(state).object(slot).is_in_turn);
      std::destroy_at(&of(state).object(slot));
      --of(state).objects;
    };
  }

  void describe_turns() {
    table_.receive = [](void* state, void* slot, const shoal_turn* turn, std::uint32_t index,
                        shoal_bytes body) {
      SHOAL_ASSERT(index < of(state).messages_.size());
      return of(state).receive(slot, turn, to_view(body));
    };
    table_.on_stop = [](void* state, void*, const shoal_turn*, shoal_stop_reason) -> shoal_status {
      ++of(state).stops;
      return SHOAL_STATUS_OK;
    };
    if (!options_.has_on_stop) table_.on_stop = nullptr;
    if (!options_.has_handlers) return;
    table_.on_timer = [](void* state, void* slot, const shoal_turn* turn, shoal_bytes name, auto) {
      return of(state).append(slot, turn, to_view(name));
    };
    table_.on_reminder = table_.on_timer;
    table_.on_reply = [](void* state, void* slot, const shoal_turn* turn, auto, auto) {
      return of(state).append(slot, turn, "r");
    };
  }

  // A saved state begins with its version, so that one under another version is noticed.
  void describe_state() {
    table_.state_version = options_.state_version;
    table_.events = &event_;
    table_.event_count = 1;
    table_.apply = [](void* state, void* slot, std::uint32_t, std::uint32_t,
                      shoal_bytes event) -> shoal_status {
      if (to_view(event).starts_with(of(state).options_.refused_event)) return SHOAL_STATUS_FAILED;
      of(state).object(slot).text += to_view(event);
      if (of(state).on_apply) of(state).on_apply(of(state).object(slot).text);
      return SHOAL_STATUS_OK;
    };
    table_.save = [](void* state, const void* slot, const shoal_writer* to) {
      return of(state).save(slot, of(state).options_.state_version, *to);
    };
    table_.load = [](void* state, void* slot, std::uint32_t version,
                     const shoal_reader* from) -> shoal_status {
      shoal_bytes bytes{};
      from->read(from->state, UINT64_MAX, &bytes);
      const std::string_view saved = to_view(bytes);
      SHOAL_ASSERT(saved.starts_with(std::to_string(version)));
      if (saved.find(of(state).options_.refused) != std::string_view::npos) return SHOAL_STATUS_FAILED;
      of(state).object(slot).text = saved.substr(1);
      return SHOAL_STATUS_OK;
    };
    table_.describe = [](void* state, const void* slot, const shoal_writer* to) {
      return to->write(to->state, to_bytes(R"({"text":")" + of(state).object(slot).text + "\"}"));
    };
    if (!options_.describes) table_.describe = nullptr;
    if (!options_.reverts) return;
    table_.state_version_min = 1;
    table_.save_as = [](void* state, const void* slot, std::uint32_t version, const shoal_writer* to) {
      return of(state).save(slot, version, *to);
    };
  }

  shoal_status save(const void* slot, std::uint32_t version, const shoal_writer& to) const {
    SHOAL_ASSERT(!object(slot).is_in_turn);
    if (has(object(slot).text, options_.unsaved)) return SHOAL_STATUS_FAILED;
    return to.write(to.state, to_bytes(std::to_string(version) + object(slot).text));
  }

  shoal_status receive(void* slot, const shoal_turn* turn, std::string_view command) {
    Object& self = object(slot);
    const shoal_effects& effects = *turn->effects;
    if (command == "fail") return SHOAL_STATUS_FAILED;
    if (command == "stash" && !self.text.ends_with('u')) return effects.stash(turn);
    if (command == "garbage" || has(command, options_.undecodable)) return SHOAL_STATUS_UNDECODABLE;
    shoal_status status = SHOAL_STATUS_OK;
    if (command.starts_with('+')) status = append(slot, turn, command.substr(1));
    if (command == "remind") {
      const shoal_reminder reminder{sizeof reminder, 0, to_bytes(std::string_view("m")), 1, 0, {}};
      effects.set_reminder(turn, &reminder);
    }
    if (command.starts_with("put ") || command.starts_with("get ")) use_row(slot, turn, command);
    if (command == "stash") append(slot, turn, "s");
    if (command == "timer") set_timer(turn, "t", hour_ms, 0);
    if (command == "passivate") effects.passivate(turn);
    if (command == "ask") ask_echo(turn);
    if (command.starts_with("tell ")) {
      const shoal_message message = to_echo(command.substr(5));
      SHOAL_ASSERT(effects.tell(turn, &message) == SHOAL_STATUS_OK);
    }
    if (command == "unstash") {
      append(slot, turn, "u");
      effects.unstash(turn);
    }
    if (command == "block") {
      self.is_in_turn = true;
      ++blocked;
      unblock.acquire();
      self.text += "b";
      self.is_in_turn = false;
    }
    const std::string text = options_.name + ":" + self.text;
    const shoal_status outcome = command == "+busy" ? SHOAL_STATUS_UNAVAILABLE : SHOAL_STATUS_OK;
    const shoal_reply reply{sizeof reply, outcome, SHOAL_CODEC_BYTES, 0, to_bytes(text)};
    if (turn->expects_reply != 0) effects.reply(turn, &reply);
    return status;
  }

  void use_row(void* slot, const shoal_turn* turn, std::string_view command) const {
    shoal_row row{to_bytes(command.substr(4)), {}};
    if (command.starts_with("put ")) return void(turn->effects->row_put(turn, &row));
    const shoal_status status = turn->effects->row_seek(turn, row.key, SHOAL_SEEK_EQUAL, &row);
    append(slot, turn, status == SHOAL_STATUS_OK ? "y" : "n");
  }

  static shoal_message to_echo(std::string_view command) {
    shoal_message message{};
    message.size = sizeof message;
    message.type = to_bytes(std::string_view("tally"));
    message.id = to_bytes(std::string_view("echo1"));
    message.message = to_bytes(std::string_view("do"));
    message.body = to_bytes(command);
    return message;
  }

  // The other entity stashes the ask, so it stays open until a test sends "unstash" there.
  static void ask_echo(const shoal_turn* turn) {
    shoal_message message = to_echo("stash");
    message.timeout_ms = 10 * hour_ms;
    const shoal_continuation continuation{};
    SHOAL_ASSERT(turn->effects->ask(turn, &message, &continuation) == SHOAL_STATUS_OK);
  }

  static constexpr shoal_event_type event_{sizeof(shoal_event_type), 1, "appended", SHOAL_CODEC_BYTES, 0};
  const Options options_;
  std::vector<shoal_message_type> messages_;
  shoal_entity_type table_{};
};

}  // namespace shoal::engine::tally
