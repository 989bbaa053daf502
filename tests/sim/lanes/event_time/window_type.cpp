#include "tests/sim/lanes/event_time/window_type.hpp"

namespace shoal::sim::event_time {
namespace {

WindowType& type_at(void* state) { return *static_cast<WindowType*>(state); }
std::uint64_t number_in(shoal_bytes text) { return std::stoull(std::string(to_view(text))); }

struct OpenWindow {
  std::string key() const { return fmt::format("{:08}", end_ms); }

  std::int64_t end_ms = 0;
  std::uint64_t sum = 0;
};

std::optional<OpenWindow> find_window(const shoal_turn* turn, shoal_seek seek, const OpenWindow& from = {}) {
  shoal_row row{};
  if (turn->effects->row_seek(turn, to_bytes(from.key()), seek, &row) != SHOAL_STATUS_OK) return std::nullopt;
  return OpenWindow{static_cast<std::int64_t>(number_in(row.key)), number_in(row.value)};
}

shoal_status emit_text(const shoal_turn* turn, std::string_view text) {
  shoal_emit emit{};
  emit.size = sizeof emit;
  emit.sink = to_bytes("out");
  emit.value = to_bytes(text);
  return turn->effects->emit(turn, &emit);
}

shoal_message addition(std::string_view type, std::string_view id, shoal_bytes value) {
  return {sizeof(shoal_message), 0, to_bytes(type), to_bytes(id), to_bytes("add"),
          SHOAL_CODEC_BYTES,     0, value,          null_bytes};
}

}  // namespace

WindowType::WindowType(TimeRun& run, TimeBugs& bugs, std::size_t stage)
    : run_(run), bugs_(bugs), stage_(stage) {
  static constexpr shoal_message_type message{sizeof message, SHOAL_MESSAGE_TYPE_HAS_TIME, "add",
                                              SHOAL_CODEC_BYTES, 0};
  table_.size = sizeof table_;
  table_.name = stages.at(stage).name;
  table_.flags = SHOAL_ENTITY_TYPE_ROWS;
  if (run.plan.takes_behind) table_.flags |= SHOAL_ENTITY_TYPE_JUDGES_LATENESS;
  table_.slot_size = table_.slot_alignment = table_.state_version = table_.message_count = 1;
  table_.messages = &message;
  table_.construct = [](auto...) -> shoal_status { return SHOAL_STATUS_OK; };
  table_.destroy = [](void*, void*) {};
  table_.save = [](void*, const void*, const shoal_writer* to) {
    return to->write(to->state, to_bytes("-"));
  };
  table_.load = [](auto...) -> shoal_status { return SHOAL_STATUS_OK; };
  table_.event_time = [](void* state, auto, shoal_bytes body, std::int64_t* time_ms, auto, auto) {
    *time_ms = type_at(state).bugs_.time_of(number_in(body));
    return shoal_status{SHOAL_STATUS_OK};
  };
  table_.receive = [](void* state, void*, const shoal_turn* turn, std::uint32_t, shoal_bytes body) {
    return type_at(state).receive(turn, number_in(body));
  };
  table_.on_alarm = [](void* state, void*, const shoal_turn* turn) {
    return type_at(state).close_window(turn);
  };
  table_.on_reply = [](void* state, void*, const shoal_turn* turn, auto, const shoal_continuation* asked) {
    type_at(state).tell_next(turn, asked->payload);  // even if the ask has failed
    return type_at(state).end(turn);
  };
}

shoal_status WindowType::receive(const shoal_turn* turn, std::uint64_t value) {
  run_.trace("{}/{} gets the {} {} at {}", table_.name, to_view(turn->entity_id),
             turn->record != nullptr ? "input" : "value", value, turn->event_time_ms);
  if (turn->expects_reply != 0) {
    const shoal_reply reply{sizeof reply, SHOAL_STATUS_OK, SHOAL_CODEC_BYTES, 0, to_bytes("")};
    check(turn->effects->reply(turn, &reply));
    return end(turn);
  }
  if (turn->timing != SHOAL_TIMING_TIMED) {
    check(emit_text(turn, fmt::format("untimed {}", value % passed_input)));
    return end(turn);
  }
  if (run_.options.expires) touch(turn);
  if (turn->record != nullptr) {
    const Input& input = run_.plan.inputs.at(value);
    if (input.is_ignored) return end(turn);
    if (bugs_.is_late_at_receiver(input)) return turn->effects->dead_letter(turn, to_bytes("late"));
    if (input.stashed_until && !run_.seen_inputs.contains(*input.stashed_until)) {
      run_.situations.insert("stash");
      return turn->effects->stash(turn);
    }
    run_.seen_inputs.insert(value);
    if (run_.plan.stashes) check(turn->effects->unstash(turn));
  }
  const Input* input =
      turn->record != nullptr || value >= passed_input ? &run_.plan.inputs.at(value % passed_input) : nullptr;
  const bool is_behind = turn->watermark_ms > turn->event_time_ms;
  if (input != nullptr && input->stage > stage_) {
    pass_on(turn, passed_input + value % passed_input);
  } else if (stages[stage_].window_end_ms(turn->event_time_ms) > bugs_.watermark_of(*turn, stage_)) {
    if (is_behind) run_.situations.insert(turn->record != nullptr ? "record behind" : "tell behind");
    turn->effects->accept(turn);
    add(turn, value % passed_input);
  }
  return end(turn);
}

// Keeps a new entity from being stored, even if the turn does nothing else.
void WindowType::touch(const shoal_turn* turn) {
  const shoal_row row{to_bytes("-"), to_bytes("")};
  check(turn->effects->row_put_expiring(turn, &row, turn->watermark_ms));
  turn->effects->row_erase(turn, row.key);  // it fails if the store has, and the turn is then discarded
}

void WindowType::add(const shoal_turn* turn, std::uint64_t value) {
  const OpenWindow empty{stages[stage_].window_end_ms(turn->event_time_ms)};
  const std::string key = empty.key();
  std::string sum = std::to_string(find_window(turn, SHOAL_SEEK_EQUAL, empty).value_or(empty).sum + value);
  if (run_.plan.has_tight_memory) sum.resize(1'000, ' ');  // the budget counts in steps of some KiB
  const shoal_row row{to_bytes(key), to_bytes(sum)};
  check(run_.options.expires ? turn->effects->row_put_expiring(turn, &row, empty.end_ms - 1)
                             : turn->effects->row_put(turn, &row));
  if (!run_.has(TimeBug::alarm_keeps_latest) || !find_window(turn, SHOAL_SEEK_AFTER, empty))
    set_alarm(turn, empty.end_ms);
}

shoal_status WindowType::close_window(const shoal_turn* turn) {
  run_.trace("{}/{} has its alarm at {}", table_.name, to_view(turn->entity_id), turn->event_time_ms);
  const std::optional<OpenWindow> window = find_window(turn, SHOAL_SEEK_AFTER);
  if (!window) return emit_text(turn, "an alarm without a window");
  if (!run_.options.expires) check(turn->effects->row_erase(turn, to_bytes(window->key())));
  check(emit_text(turn, result_text(stage_, number_in(turn->entity_id), window->end_ms, window->sum)));
  pass_on(turn, next_value(window->sum));
  if (const auto next = find_window(turn, SHOAL_SEEK_AFTER, *window)) set_alarm(turn, next->end_ms);
  return run_.strikes(100) ? shoal_status{SHOAL_STATUS_FAILED} : end(turn);
}

void WindowType::pass_on(const shoal_turn* turn, std::uint64_t number) {
  const std::string value = std::to_string(number);
  if (run_.plan.asks && run_.chance.once_in(3)) {
    shoal_message question = addition(stages.back().name, "9", to_bytes(value));
    question.timeout_ms = 1'000;
    const shoal_continuation continuation{1, 0, to_bytes(value)};
    check(turn->effects->ask(turn, &question, &continuation));
  } else {
    tell_next(turn, to_bytes(value));
  }
}

void WindowType::set_alarm(const shoal_turn* turn, std::int64_t window_end_ms) {
  check(turn->effects->set_alarm(turn, window_end_ms - (run_.has(TimeBug::alarm_at_window_end) ? 0 : 1)));
}

void WindowType::tell_next(const shoal_turn* turn, shoal_bytes value) {
  if (stage_ + 1 == stages.size()) return;
  const Stage& next = stages.at(stage_ + 1);
  const std::string id = std::to_string(number_in(turn->entity_id) % next.key_count);
  const shoal_message message = addition(next.name, id, value);
  check(turn->effects->tell(turn, &message));
}

// A retry discards the turn's effects, and makes records finish out of order.
shoal_status WindowType::end(const shoal_turn* turn) {
  const bool sees_all = !run_.options.expires || turn->timing != SHOAL_TIMING_TIMED;
  if (sees_all && !find_window(turn, SHOAL_SEEK_AFTER)) check(turn->effects->erase(turn));
  return run_.strikes(turn->record != nullptr ? 12 : 40) ? SHOAL_STATUS_RETRY : SHOAL_STATUS_OK;
}

void WindowType::check(shoal_status status) {
  if (status != SHOAL_STATUS_OK)
    run_.breach(fmt::format("an effect of {} has the status {}", table_.name, status));
}

}  // namespace shoal::sim::event_time
