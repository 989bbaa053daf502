// The bridge's two entry points: the module functions to which every bundle's stub delegates, and the Python
// extension `shoal._bridge`.

#include <algorithm>
#include <list>
#include <string_view>
#include <vector>

#include "entity_functions.hpp"
#include "key_functions.hpp"
#include "shoal/abi/schema.h"
#include "turn_object.hpp"
#include "watched_call.hpp"

namespace shoal::python {
namespace {

// The tables of one generation, about 1 KiB. They are never freed, because the ABI requires them to outlive
// `deinit`.
struct Tables {
  // `declaration` is the result of `EntityType.declaration`.
  bool add(PyObject* declaration) {
    shoal_entity_type& type = types.emplace_back(entity_functions(types.size()));
    PyObject* list = nullptr;
    int has_replies = 0;
    int has_reminders = 0;
    int has_alarms = 0;
    int has_start = 0;
    if (!PyArg_ParseTuple(declaration, "sIIppppIIO", &type.name, &type.execution, &type.flags, &has_replies,
                          &has_reminders, &has_alarms, &has_start, &type.state_version,
                          &type.state_version_min, &list))
      return false;
    if (!has_replies) type.on_reply = nullptr;
    if (!has_reminders) type.on_reminder = nullptr;
    if (!has_alarms) type.on_alarm = nullptr;
    if (has_start) add_start_hook(type);
    if (type.state_version_min == 0) type.save_as = nullptr;
    std::vector<shoal_batch_limits>& limits = batch_limits.emplace_back();
    for (shoal_message_type& message : messages.emplace_back(PyList_Size(list))) {
      message.size = sizeof(message);
      shoal_batch_limits& batch = limits.emplace_back();
      if (!PyArg_ParseTuple(PyList_GetItem(list, type.message_count++), "sIIII", &message.name,
                            &message.flags, &message.codec, &batch.size_max, &batch.wait_ms))
        return false;
    }
    if (std::any_of(limits.begin(), limits.end(), [](const auto& batch) { return batch.size_max != 0; })) {
      type.batch_limits = limits.data();
    } else {
      type.receive_batch = nullptr;
    }
    type.messages = messages.back().data();
    factory = {sizeof(factory), static_cast<std::uint32_t>(types.size()), types.data()};
    return true;
  }

  Object declarations;  // owns the names
  std::list<std::vector<shoal_message_type>> messages;
  std::list<std::vector<shoal_batch_limits>> batch_limits;
  std::vector<shoal_entity_type> types;
  shoal_entity_factory factory{};
};

bool open_generation(Instance& instance, const shoal_config& config) {
  if (!instance.capsule) return false;
  PyCapsule_SetContext(instance.capsule.get(), const_cast<shoal_host*>(&instance.host));
  const Object module(PyImport_ImportModule("shoal._host"));
  if (!module) return false;
  instance.generation.reset(PyObject_CallMethod(module.get(), "Generation", "yNO",
                                                instance.host.data_directory, to_python(config.json),
                                                instance.capsule.get()));
  if (!instance.generation) return false;
  auto tables = std::make_unique<Tables>();
  tables->declarations.reset(PyObject_CallMethod(instance.generation.get(), "load", "k", types_max));
  if (!tables->declarations) return false;
  for (Py_ssize_t index = 0; index < PyList_Size(tables->declarations.get()); ++index) {
    if (!tables->add(PyList_GetItem(tables->declarations.get(), index))) return false;
  }
  instance.factory = &tables.release()->factory;
  return true;
}

void deinit(void* pointer) {
  const Gil gil;
  const std::unique_ptr<Instance> instance(static_cast<Instance*>(pointer));
  if (instance->generation && !Object(PyObject_CallMethod(instance->generation.get(), "close", nullptr)))
    PyErr_WriteUnraisable(instance->generation.get());
  if (instance->capsule) PyCapsule_SetContext(instance->capsule.get(), nullptr);
}

shoal_status init(const shoal_host* host, const shoal_config* config, const shoal_writer* error,
                  void** result) {
  start_interpreter();
  const Gil gil;
  auto* instance = new Instance{*host, nullptr, nullptr};
  instance->capsule.reset(PyCapsule_New(instance, nullptr, nullptr));
  if (open_generation(*instance, *config)) {
    *result = instance;
    return SHOAL_STATUS_OK;
  }
  const Failure failure = take_failure();
  deinit(instance);
  return failure.write_to(*error);
}

template <const char* method>
shoal_status write_document(void* pointer, const shoal_writer* writer) {
  const Gil gil;
  const Instance& instance = *static_cast<Instance*>(pointer);
  return write_result(Object(PyObject_CallMethod(instance.generation.get(), method, nullptr)), *writer,
                      instance.host);
}

const void* get_factory(void* instance, const char* factory_id) {
  static constexpr char schemas_method[] = "schemas";
  static constexpr char shapes_method[] = "stored_shapes";
  static constexpr shoal_schema_factory schemas{sizeof(schemas), 0, write_document<schemas_method>};
  static constexpr shoal_schema_factory shapes{sizeof(shapes), 0, write_document<shapes_method>};
  const std::string_view id = factory_id;
  if (id == SHOAL_ENTITY_FACTORY_ID) return static_cast<Instance*>(instance)->factory;
  if (id == SHOAL_SCHEMA_FACTORY_ID) return &schemas;
  return id == SHOAL_STORED_SHAPES_FACTORY_ID ? &shapes : nullptr;
}

PyObject* write_log(PyObject*, PyObject* arguments) {
  PyObject* capsule = nullptr;
  shoal_log_level level = 0;
  shoal_bytes text{};
  if (!PyArg_ParseTuple(arguments, "O!IO&", &PyCapsule_Type, &capsule, &level, borrow_bytes, &text))
    return nullptr;
  if (const auto* host = static_cast<shoal_host*>(PyCapsule_GetContext(capsule)))
    host->log(host->state, level, text);
  return Py_NewRef(Py_None);
}

PyObject* publish_metrics(PyObject*, PyObject* arguments) {
  PyObject* capsule = nullptr;
  shoal_bytes json{};
  if (!PyArg_ParseTuple(arguments, "O!O&", &PyCapsule_Type, &capsule, borrow_bytes, &json)) return nullptr;
  const auto* host = static_cast<shoal_host*>(PyCapsule_GetContext(capsule));
  return PyBool_FromLong(host == nullptr || host->publish_metrics(host->state, json) == SHOAL_STATUS_OK);
}

PyObject* interrupt_thread(PyObject*, PyObject* arguments) {
  PyObject* exception = nullptr;
  pthread_t thread{};
  if (!PyArg_ParseTuple(arguments, "Ok", &exception, &thread)) return nullptr;
  PyThreadState_SetAsyncExc(thread, exception);
  return Py_NewRef(Py_None);
}

PyObject* interrupt_overdue(PyObject*, PyObject* arguments) {
  PyObject* exception = nullptr;
  std::int64_t clock_ms = 0;
  if (!PyArg_ParseTuple(arguments, "Ol", &exception, &clock_ms)) return nullptr;
  WatchedCall::interrupt_overdue(exception, clock_ms);
  return Py_NewRef(Py_None);
}

}  // namespace

extern "C" SHOAL_EXPORT const shoal_module shoal_python_bridge{
    .magic = SHOAL_MODULE_MAGIC,
    .size = sizeof(shoal_module),
    .abi = SHOAL_ABI,
    .id = nullptr,
    .version = nullptr,
    .built_with = nullptr,
    .init = init,
    .quiesce = [](void*) -> shoal_status { return SHOAL_STATUS_OK; },
    .deinit = deinit,
    .get_factory = get_factory};

PyMODINIT_FUNC PyInit__bridge() {
  static PyMethodDef functions[] = {{"log", write_log, METH_VARARGS, nullptr},
                                    {"publish_metrics", publish_metrics, METH_VARARGS, nullptr},
                                    {"interrupt", interrupt_thread, METH_VARARGS, nullptr},
                                    {"interrupt_overdue", interrupt_overdue, METH_VARARGS, nullptr},
                                    {"encode_parts", encode_parts, METH_VARARGS, nullptr},
                                    {"decode_parts", decode_parts, METH_VARARGS, nullptr},
                                    {}};
  static PyModuleDef definition{PyModuleDef_HEAD_INIT, "shoal._bridge", {}, -1, functions, {}, {}, {}, {}};
  Object module(PyModule_Create(&definition));
  if (!module || PyModule_AddObjectRef(module.get(), "Turn", make_turn_class().get()) < 0) return nullptr;
  return module.release();
}

}  // namespace shoal::python
