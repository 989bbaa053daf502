#include "turn_object.hpp"

#include <vector>

#include "shoal/detail/abi_bytes.hpp"

namespace shoal::python {
namespace {

// Effects return their status, which the Python side turns into an exception.
PyObject* status_of(shoal_status status) { return PyLong_FromUnsignedLong(status); }

template <class Struct>
Struct sized() {
  Struct value{};
  value.size = sizeof(Struct);
  return value;
}

PyObject* get_id(const shoal_turn& turn, PyObject*) { return to_python(turn.entity_id); }

// A worker gets records with any key, and its id is no key. For another entity, the id is the record's key or
// is derived from it.
PyObject* get_key(const shoal_turn& turn, PyObject* keeps_key) {
  const shoal_record* record = turn.record;
  if (record == nullptr) return turn.is_worker != 0 ? Py_NewRef(Py_Ellipsis) : to_python(turn.entity_id);
  return to_python(keeps_key == Py_True || record->entity_id.data == nullptr ? record->key : turn.entity_id);
}

PyObject* get_origin(const shoal_turn& turn, PyObject*) {
  return PyLong_FromUnsignedLong(turn.effects->origin(&turn));
}

PyObject* get_times(const shoal_turn& turn, PyObject*) {
  return Py_BuildValue("lll", turn.now_ns / 1000, turn.event_time_ms,
                       turn.timing == SHOAL_TIMING_TIMED ? turn.watermark_ms : -1);
}

PyObject* get_expects_reply(const shoal_turn& turn, PyObject*) { return PyBool_FromLong(turn.expects_reply); }

PyObject* get_request_id(const shoal_turn& turn, PyObject*) {
  shoal_bytes id{};
  return to_python(turn.effects->request_id(&turn, &id) == SHOAL_STATUS_OK ? id : shoal_bytes{});
}

PyObject* get_record(const shoal_turn& turn, PyObject*) {
  const shoal_record* record = turn.record;
  if (record == nullptr) return Py_NewRef(Py_None);
  const Object headers(PyList_New(0));
  shoal_header header{};
  for (std::uint32_t index = 0; headers && record->header(record, index, &header) == SHOAL_STATUS_OK;
       ++index) {
    const Object pair(Py_BuildValue("NN", to_python(header.name), to_python(header.value)));
    if (!pair || PyList_Append(headers.get(), pair.get()) < 0) return nullptr;
  }
  return Py_BuildValue("NillNNO", to_python(record->topic), record->partition, record->offset,
                       record->timestamp_ms, to_python(record->key), to_python(record->value), headers.get());
}

PyObject* send_reply(const shoal_turn& turn, PyObject* arguments) {
  auto reply = sized<shoal_reply>();
  if (!PyArg_ParseTuple(arguments, "IO&", &reply.codec, borrow_bytes, &reply.body)) return nullptr;
  return status_of(turn.effects->reply(&turn, &reply));
}

PyObject* emit_record(const shoal_turn& turn, PyObject* arguments) {
  auto emit = sized<shoal_emit>();
  PyObject* pairs = nullptr;
  if (!PyArg_ParseTuple(arguments, "O&O&IO&O!l", borrow_bytes, &emit.sink, borrow_bytes, &emit.key,
                        &emit.codec, borrow_bytes, &emit.value, &PyTuple_Type, &pairs, &emit.timestamp_ms))
    return nullptr;
  std::vector<shoal_header> headers(static_cast<std::size_t>(PyTuple_Size(pairs)));
  for (shoal_header& header : headers) {
    if (!PyArg_ParseTuple(PyTuple_GetItem(pairs, emit.header_count++), "O&O&", borrow_bytes, &header.name,
                          borrow_bytes, &header.value))
      return nullptr;
  }
  emit.headers = headers.data();
  return status_of(turn.effects->emit(&turn, &emit));
}

PyObject* send_message(const shoal_turn& turn, PyObject* arguments) {
  auto message = sized<shoal_message>();
  shoal_continuation then{};
  std::uint64_t retry_for_ms = 0;
  std::uint32_t parallelism = 0;
  if (!PyArg_ParseTuple(arguments, "O&O&O&IO&|(IO&IkI)", borrow_bytes, &message.type, borrow_bytes,
                        &message.message, borrow_bytes, &message.id, &message.codec, borrow_bytes,
                        &message.body, &then.id, borrow_bytes, &then.payload, &message.timeout_ms,
                        &retry_for_ms, &parallelism))
    return nullptr;
  if (message.timeout_ms == 0) return status_of(turn.effects->tell(&turn, &message));
  if (retry_for_ms != 0)
    return status_of(turn.effects->retrying_ask(&turn, &message, &then, parallelism, retry_for_ms));
  if (parallelism != 0) return status_of(turn.effects->ordered_ask(&turn, &message, &then, parallelism));
  return status_of(turn.effects->ask(&turn, &message, &then));
}

PyObject* set_reminder(const shoal_turn& turn, PyObject* arguments) {
  auto reminder = sized<shoal_reminder>();
  if (!PyArg_ParseTuple(arguments, "O&lkIO&", borrow_bytes, &reminder.name, &reminder.due_ms,
                        &reminder.interval_ms, &reminder.continuation.id, borrow_bytes,
                        &reminder.continuation.payload))
    return nullptr;
  return status_of(turn.effects->set_reminder(&turn, &reminder));
}

template <auto effect>
PyObject* with_bytes(const shoal_turn& turn, PyObject* argument) {
  shoal_bytes bytes{};
  return borrow_bytes(argument, &bytes) ? status_of((turn.effects->*effect)(&turn, bytes)) : nullptr;
}

PyObject* erase_entity(const shoal_turn& turn, PyObject*) { return status_of(turn.effects->erase(&turn)); }

PyObject* set_alarm(const shoal_turn& turn, PyObject* arguments) {
  std::int64_t time_ms = 0;
  if (!PyArg_ParseTuple(arguments, "l", &time_ms)) return nullptr;
  return status_of(turn.effects->set_alarm(&turn, time_ms));
}

PyObject* accept_input(const shoal_turn& turn, PyObject*) {
  turn.effects->accept(&turn);
  return Py_NewRef(Py_None);
}

PyObject* row_object(const shoal_row& row) {
  const Object key(to_python(row.key));
  const Object value(to_python(row.value));
  return key && value ? PyTuple_Pack(2, key.get(), value.get()) : nullptr;
}

PyObject* seek_row(const shoal_turn& turn, PyObject* arguments) {
  shoal_bytes key{};
  shoal_seek direction = 0;
  if (!PyArg_ParseTuple(arguments, "O&I", borrow_bytes, &key, &direction)) return nullptr;
  shoal_row row{};
  const shoal_status status = turn.effects->row_seek(&turn, key, direction, &row);
  return status == SHOAL_STATUS_OK ? row_object(row) : status_of(status);
}

PyObject* get_rows_between(const shoal_turn& turn, PyObject* arguments) {
  shoal_row row{};
  shoal_bytes before{};
  if (!PyArg_ParseTuple(arguments, "O&O&", borrow_bytes, &row.key, borrow_bytes, &before)) return nullptr;
  Object rows(PyList_New(0));
  while (rows) {
    const shoal_status status = turn.effects->row_seek(&turn, row.key, SHOAL_SEEK_AFTER, &row);
    if (status != SHOAL_STATUS_OK && status != SHOAL_STATUS_NOT_FOUND) return status_of(status);
    if (status != SHOAL_STATUS_OK || detail::to_view(row.key) >= detail::to_view(before)) break;
    const Object found(row_object(row));
    if (!found || PyList_Append(rows.get(), found.get()) < 0) return nullptr;
  }
  return rows.release();
}

PyObject* put_row(const shoal_turn& turn, PyObject* arguments) {
  shoal_row row{};
  std::int64_t expires_ms = -1;
  if (!PyArg_ParseTuple(arguments, "O&O&l", borrow_bytes, &row.key, borrow_bytes, &row.value, &expires_ms))
    return nullptr;
  if (expires_ms >= 0) return status_of(turn.effects->row_put_expiring(&turn, &row, expires_ms));
  return status_of(turn.effects->row_put(&turn, &row));
}

PyObject* share_turn(PyObject* self, PyObject* arguments) {
  if (!PyArg_ParseTuple(arguments, "k", &reinterpret_cast<TurnObject*>(self)->loop_thread)) return nullptr;
  return Py_NewRef(Py_None);
}

template <PyObject* (*function)(const shoal_turn&, PyObject*)>
PyMethodDef turn_method(const char* name, int flags) {
  const auto checked = [](PyObject* self, PyObject* arguments) {
    const auto& object = *reinterpret_cast<TurnObject*>(self);
    const pthread_t caller = ::pthread_self();
    if (object.turn != nullptr && (caller == object.thread || caller == object.loop_thread))
      return function(*object.turn, arguments);
    return PyErr_Format(PyExc_RuntimeError, "ctx is valid only during its turn, and on that turn's thread");
  };
  return {name, checked, flags, nullptr};
}

}  // namespace

Object make_turn_class() {
  static PyMethodDef methods[] = {
      turn_method<get_id>("_id", METH_NOARGS),
      turn_method<get_key>("_key", METH_O),
      turn_method<get_origin>("_origin", METH_NOARGS),
      turn_method<get_times>("_times", METH_NOARGS),
      turn_method<get_expects_reply>("_expects_reply", METH_NOARGS),
      turn_method<get_request_id>("_request_id", METH_NOARGS),
      turn_method<get_record>("_record", METH_NOARGS),
      turn_method<send_reply>("_reply", METH_VARARGS),
      turn_method<emit_record>("_emit", METH_VARARGS),
      turn_method<send_message>("_send", METH_VARARGS),
      turn_method<set_reminder>("_set_reminder", METH_VARARGS),
      turn_method<with_bytes<&shoal_effects::cancel_reminder>>("_cancel_reminder", METH_O),
      turn_method<with_bytes<&shoal_effects::dead_letter>>("_dead_letter", METH_O),
      turn_method<erase_entity>("_erase", METH_NOARGS),
      turn_method<set_alarm>("_set_alarm", METH_VARARGS),
      turn_method<accept_input>("_accept", METH_NOARGS),
      turn_method<seek_row>("_row_seek", METH_VARARGS),
      turn_method<get_rows_between>("_rows_between", METH_VARARGS),
      turn_method<put_row>("_row_put", METH_VARARGS),
      turn_method<with_bytes<&shoal_effects::row_erase>>("_row_erase", METH_O),
      {"_share", share_turn, METH_VARARGS, nullptr},
      {}};
  static PyType_Slot slots[] = {{Py_tp_methods, methods}, {}};
  static PyType_Spec spec{"shoal._bridge.Turn", sizeof(TurnObject), 0, Py_TPFLAGS_BASETYPE, slots};
  return Object(PyType_FromSpec(&spec));
}

}  // namespace shoal::python
