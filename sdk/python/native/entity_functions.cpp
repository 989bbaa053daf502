#include "entity_functions.hpp"

#include <array>
#include <cstring>
#include <utility>
#include <vector>

#include "shoal/detail/chunks.hpp"
#include "turn_object.hpp"
#include "watched_call.hpp"

namespace shoal::python {
namespace {

// The result of `configure`.
struct Type {
  // Calls a method of the EntityType, with arguments as for Py_BuildValue.
  template <class... Arguments>
  Object call(const char* method, const char* format, Arguments... arguments) const {
    const WatchedCall watched(timeout_ms, execution);
    return watched.finish(PyObject_CallMethod(object, method, format, arguments...));
  }

  const shoal_host& host;
  Object parts;  // owns the next four objects
  PyObject* object = nullptr;
  PyObject* turns = nullptr;  // a tuple that is indexed by TurnIndex
  PyObject* run_batch = nullptr;
  PyTypeObject* context_class = nullptr;
  std::int64_t timeout_ms = 0;
  shoal_execution execution = SHOAL_EXECUTION_LANE;
};

enum TurnIndex : std::uint32_t {
  reply_turn,
  reminder_turn,
  alarm_turn,
  start_turn,
  set_row_turn,
  first_message_turn
};

struct Slot {
  shoal_bytes json() const { return {data, size}; }

  std::uint8_t* data = nullptr;  // null until the first turn or load
  std::uint32_t size = 0;
  std::uint32_t capacity = 0;
};

const Type& type_of(void* type) { return *static_cast<const Type*>(type); }

shoal_status report_failure(const shoal_host& host, const shoal_writer* error) {
  const Failure failure = take_failure();
  if (error != nullptr) return failure.write_to(*error);
  host.log(host.state, SHOAL_LOG_ERROR, detail::to_abi(failure.text));
  return failure.status;
}

shoal_status construct(void*, void* slot, const shoal_turn*) {
  ::new (slot) Slot;
  return SHOAL_STATUS_OK;
}

// A constructor has no state yet, and cannot send, so `on_start` runs in a timer.
shoal_status construct_and_start(void* type, void* slot, const shoal_turn* turn) {
  const shoal_timer timer{sizeof(shoal_timer), 0, detail::to_abi("start"), 0, 0, {}};
  const shoal_status status = turn->effects->set_timer(turn, &timer);
  return status == SHOAL_STATUS_OK ? construct(type, slot, turn) : status;
}

void destroy(void* type, void* slot) {
  const shoal_allocator& allocator = type_of(type).host.allocator;
  const Slot& held = *static_cast<Slot*>(slot);
  if (held.data != nullptr) allocator.release(allocator.state, held.data, held.capacity, 1);
}

// Requires: `state` is `bytes`.
shoal_status store(void* type, void* slot, const Object& state) {
  Slot& held = *static_cast<Slot*>(slot);
  shoal_bytes json{};
  borrow_bytes(state.get(), &json);
  if (json.size > INT32_MAX) return SHOAL_STATUS_TOO_LARGE;
  const std::uint32_t capacity = (static_cast<std::uint32_t>(json.size) + 15) & ~15U;
  if (capacity > held.capacity || capacity < held.capacity / 2) {
    const shoal_allocator& allocator = type_of(type).host.allocator;
    void* data = allocator.allocate(allocator.state, capacity, 1);
    if (data == nullptr) return SHOAL_STATUS_OUT_OF_MEMORY;
    destroy(type, slot);
    held = {static_cast<std::uint8_t*>(data), 0, capacity};
  }
  held.size = static_cast<std::uint32_t>(json.size);
  std::memcpy(held.data, json.data, held.size);
  return SHOAL_STATUS_OK;
}

// The ABI does not tell a module the number of lanes, so this counts the threads that run turns.
void warn_of_second_lane(const shoal_host& host) {
  static const pthread_t first_lane = ::pthread_self();
  static bool has_warned = false;
  if (first_lane == ::pthread_self() || std::exchange(has_warned, true)) return;
  host.log(host.state, SHOAL_LOG_WARNING,
           detail::to_abi("several lanes run Python entities, and contend for the GIL: set node.lanes = 1, "
                          "and run one host per core"));
}

// A turn's `ctx`, which the user's code may keep, but cannot use once this has been destroyed.
class LentContext {
 public:
  LentContext(const Type& type, const shoal_turn* turn) : ctx_(PyType_GenericAlloc(type.context_class, 0)) {
    if (!ctx_) return;
    object().turn = turn;
    object().thread = ::pthread_self();
  }
  LentContext(LentContext&&) = default;
  ~LentContext() {
    if (ctx_) object().turn = nullptr;
  }

  PyObject* get() const { return ctx_.get(); }

 private:
  TurnObject& object() const { return *reinterpret_cast<TurnObject*>(ctx_.get()); }

  Object ctx_;
};

Object call_turn(const Type& type, const shoal_turn* turn, std::uint32_t index, shoal_bytes json,
                 const Object& input) {
  const Object state(to_python(json));
  const LentContext ctx(type, turn);
  if (!input || !state || ctx.get() == nullptr) return nullptr;
  const WatchedCall watched(type.timeout_ms, type.execution);
  return watched.finish(PyObject_CallFunctionObjArgs(PyTuple_GetItem(type.turns, index), ctx.get(),
                                                     state.get(), input.get(), nullptr));
}

shoal_status fail_turn(const shoal_turn* turn) {
  const Failure failure = take_failure();
  turn->effects->set_error(turn, detail::to_abi(failure.text));
  return failure.status;
}

// Takes ownership of `input`. Requires: the GIL.
shoal_status run_turn(void* type, void* slot, const shoal_turn* turn, std::uint32_t index, PyObject* input) {
  if (type_of(type).execution == SHOAL_EXECUTION_LANE) warn_of_second_lane(type_of(type).host);
  const Object state = call_turn(type_of(type), turn, index, static_cast<Slot*>(slot)->json(), Object(input));
  return state ? store(type, slot, state) : fail_turn(turn);
}

shoal_status receive(void* type, void* slot, const shoal_turn* turn, std::uint32_t index, shoal_bytes body) {
  const Gil gil;
  return run_turn(type, slot, turn, first_message_turn + index, to_python(body));
}

Object call_batch(const Type& type, std::uint32_t index, const shoal_batch_item* items, std::uint32_t count) {
  const Object contexts(PyList_New(0));
  const Object bodies(PyList_New(0));
  if (!contexts || !bodies) return nullptr;
  std::vector<LentContext> lent;
  lent.reserve(count);
  for (const shoal_batch_item* item = items; item != items + count; ++item) {
    PyObject* ctx = lent.emplace_back(type, item->turn).get();
    if (ctx == nullptr || PyList_Append(contexts.get(), ctx) < 0) return nullptr;
    const Object body(to_python(item->body));
    if (!body || PyList_Append(bodies.get(), body.get()) < 0) return nullptr;
  }
  const WatchedCall watched(type.timeout_ms, type.execution);
  return watched.finish(PyObject_CallFunction(type.run_batch, "IOO", index, contexts.get(), bodies.get()));
}

shoal_status receive_batch(void* type, std::uint32_t index, shoal_batch_item* items, std::uint32_t count) {
  const Gil gil;
  const Object errors = call_batch(type_of(type), index, items, count);
  if (!errors) return fail_turn(items->turn);
  for (Py_ssize_t at = 0; at < PyList_Size(errors.get()); ++at) {
    std::uint32_t place = 0;
    shoal_bytes text{};
    if (!PyArg_ParseTuple(PyList_GetItem(errors.get(), at), "IO&", &place, borrow_bytes, &text))
      return fail_turn(items->turn);
    items[place].turn->effects->set_error(items[place].turn, text);
    items[place].status = SHOAL_STATUS_UNDECODABLE;
  }
  return SHOAL_STATUS_OK;
}

shoal_status on_reply(void* type, void* slot, const shoal_turn* turn, const shoal_reply* reply,
                      const shoal_continuation* then) {
  const Gil gil;
  return run_turn(
      type, slot, turn, reply_turn,
      Py_BuildValue("ININ", then->id, to_python(then->payload), reply->status, to_python(reply->body)));
}

shoal_status on_reminder(void* type, void* slot, const shoal_turn* turn, shoal_bytes name,
                         const shoal_continuation* then) {
  const Gil gil;
  return run_turn(type, slot, turn, reminder_turn,
                  Py_BuildValue("INN", then->id, to_python(then->payload), to_python(name)));
}

shoal_status on_alarm(void* type, void* slot, const shoal_turn* turn) {
  const Gil gil;
  return run_turn(type, slot, turn, alarm_turn, Py_NewRef(Py_None));
}

shoal_status on_start(void* type, void* slot, const shoal_turn* turn, shoal_bytes,
                      const shoal_continuation*) {
  const Gil gil;
  return run_turn(type, slot, turn, start_turn, Py_NewRef(Py_None));
}

shoal_status set_row(void* type, const shoal_turn* turn, shoal_bytes key, shoal_bytes json) {
  const Gil gil;
  const Object input(Py_BuildValue("NN", to_python(key), to_python(json)));
  return call_turn(type_of(type), turn, set_row_turn, {}, input) ? shoal_status{SHOAL_STATUS_OK}
                                                                 : fail_turn(turn);
}

shoal_status save(void* type, const void* slot, const shoal_writer* writer) {
  const std::string_view json = detail::to_view(static_cast<const Slot*>(slot)->json());
  // A leading space marks a state with preserved fields.
  if (!json.empty()) return detail::write_chunks(*writer, json.substr(json.front() == ' ' ? 1 : 0));
  const Gil gil;
  return write_result(type_of(type).call("initial_state", nullptr), *writer, type_of(type).host);
}

shoal_status save_as(void* type, const void* slot, std::uint32_t version, const shoal_writer* writer) {
  const Gil gil;
  const shoal_bytes json = static_cast<const Slot*>(slot)->json();
  return write_result(type_of(type).call("save_as", "IN", version, to_python(json)), *writer,
                      type_of(type).host);
}

shoal_status load(void* type, void* slot, std::uint32_t version, const shoal_reader* reader) {
  std::string storage;
  shoal_bytes json{};
  try {
    json = detail::to_abi(detail::read_chunks(*reader, storage));
  } catch (const std::exception&) {
    return SHOAL_STATUS_FAILED;
  }
  const Gil gil;
  const Object state = type_of(type).call("load", "IN", version, to_python(json));
  return state ? store(type, slot, state) : report_failure(type_of(type).host, nullptr);
}

shoal_status parse(void* type, void* slot, const void* former, shoal_bytes json, const shoal_writer* error) {
  const Gil gil;
  const shoal_bytes former_json =
      former == nullptr ? shoal_bytes{} : static_cast<const Slot*>(former)->json();
  const Object state = type_of(type).call("parse", "NN", to_python(json), to_python(former_json));
  return state ? store(type, slot, state) : take_failure().write_to(*error);
}

shoal_status describe_row(void* type, const shoal_row* row, const shoal_writer* writer) {
  const Gil gil;
  return write_result(type_of(type).call("describe_row", "NN", to_python(row->key), to_python(row->value)),
                      *writer, type_of(type).host);
}

shoal_status parse_row_key(void* type, shoal_bytes map, shoal_bytes json, const shoal_writer* key,
                           const shoal_writer* error) {
  const Gil gil;
  return write_result(type_of(type).call("parse_row_key", "NN", to_python(map), to_python(json)), *key,
                      type_of(type).host, error);
}

// Either `time_ms` or `id` may be null.
shoal_status event_time(void* type, std::uint32_t index, shoal_bytes body, std::int64_t* time_ms,
                        const shoal_writer* id, const shoal_writer* error) {
  const Gil gil;
  const Object found = type_of(type).call("time_and_id", "INii", index, to_python(body),
                                          int{time_ms != nullptr}, int{id != nullptr});
  std::int64_t found_ms = 0;
  shoal_bytes found_id{};
  if (!found || !PyArg_ParseTuple(found.get(), "lO&", &found_ms, borrow_bytes, &found_id))
    return take_failure().write_to(*error);
  if (time_ms != nullptr) *time_ms = found_ms;
  return id == nullptr ? shoal_status{SHOAL_STATUS_OK} : detail::write_chunks(*id, detail::to_view(found_id));
}

shoal_status entity_id(void* type, std::uint32_t index, shoal_bytes body, const shoal_writer* id,
                       const shoal_writer* error) {
  return event_time(type, index, body, nullptr, id, error);
}

shoal_status configure_type(unsigned index, const Instance& instance, const shoal_config& config,
                            const shoal_writer& error, void** result) {
  const Gil gil;
  Type type{instance.host, Object(PyObject_CallMethod(instance.generation.get(), "configure", "IN", index,
                                                      to_python(config.json)))};
  if (!type.parts || !PyArg_ParseTuple(type.parts.get(), "OOOOl", &type.object, &type.turns, &type.run_batch,
                                       &type.context_class, &type.timeout_ms))
    return take_failure().write_to(error);
  type.execution = instance.factory->types[index].execution;
  *result = new Type(std::move(type));
  return SHOAL_STATUS_OK;
}

// `configure` is not told its type, so each index needs its own function.
template <unsigned index>
shoal_status configure(void* instance, const shoal_config* config, const shoal_writer* error, void** type) {
  return configure_type(index, *static_cast<Instance*>(instance), *config, *error, type);
}

template <unsigned... index>
constexpr auto configure_functions(std::integer_sequence<unsigned, index...>) {
  return std::array{&configure<index>...};
}

void release(void* type) {
  const Gil gil;
  delete static_cast<Type*>(type);
}

}  // namespace

shoal_entity_type entity_functions(std::size_t index) {
  shoal_entity_type type{};
  type.size = sizeof(type);
  type.slot_size = sizeof(Slot);
  type.slot_alignment = alignof(Slot);
  type.state_codec = SHOAL_CODEC_JSON;
  type.configure = configure_functions(std::make_integer_sequence<unsigned, types_max>())[index];
  type.release = release;
  type.construct = construct;
  type.destroy = destroy;
  type.receive = receive;
  type.receive_batch = receive_batch;
  type.on_reply = on_reply;
  type.on_reminder = on_reminder;
  type.on_alarm = on_alarm;
  type.save = save;
  type.save_as = save_as;
  type.describe = save;
  type.load = load;
  type.parse = parse;
  type.describe_row = describe_row;
  type.parse_row_key = parse_row_key;
  type.set_row = set_row;
  type.entity_id = entity_id;
  type.event_time = event_time;
  return type;
}

void add_start_hook(shoal_entity_type& type) {
  type.construct = construct_and_start;
  type.on_timer = on_start;
}

shoal_status write_result(const Object& result, const shoal_writer& writer, const shoal_host& host,
                          const shoal_writer* error) {
  shoal_bytes bytes{};
  if (!result || !borrow_bytes(result.get(), &bytes)) return report_failure(host, error);
  return detail::write_chunks(writer, detail::to_view(bytes));
}

}  // namespace shoal::python
