#include "interpreter.hpp"

#include <pthread.h>
#include <signal.h>
#include <sys/prctl.h>

#include <cstdlib>
#include <mutex>

#include "shoal/detail/abi_bytes.hpp"

namespace shoal::python {
namespace {

// Keeps a thread's Python state until the thread ends. Creating one for each call makes a turn five times
// slower, and resets `threading.local`.
struct ThreadStatePin {
  ~ThreadStatePin() {
    PyEval_RestoreThread(thread);
    PyGILState_Release(gil);
  }

  PyGILState_STATE gil = PyGILState_Ensure();
  PyThreadState* thread = PyEval_SaveThread();
};

// A forked child, as of `multiprocessing`, inherits the host's blocked signals and its locks on files.
void prepare_forked_child() {
  sigset_t none{};
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
}

}  // namespace

void start_interpreter() {
  static std::once_flag once;
  std::call_once(once, [] {
// PyConfig, which supersedes these two settings, is not in the stable ABI.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    Py_UTF8Mode = 1;
    Py_SetProgramName(Py_DecodeLocale(std::getenv("PYSHOAL_PROGRAM"), nullptr));
#pragma GCC diagnostic pop
    Py_InitializeEx(0);  // the host handles signals
    PyEval_SaveThread();
    ::pthread_atfork(nullptr, nullptr, prepare_forked_child);
  });
}

Gil::Gil() {
  thread_local const ThreadStatePin pin;
  state_ = PyGILState_Ensure();
}

PyObject* to_python(shoal_bytes bytes) {
  if (bytes.data == nullptr) return Py_NewRef(Py_None);
  return PyBytes_FromStringAndSize(reinterpret_cast<const char*>(bytes.data),
                                   static_cast<Py_ssize_t>(bytes.size));
}

int borrow_bytes(PyObject* object, void* bytes) {
  Py_ssize_t size = 0;
  char* data = nullptr;
  if (PyUnicode_Check(object)) {
    data = const_cast<char*>(PyUnicode_AsUTF8AndSize(object, &size));
    if (data == nullptr) return 0;
  } else if (object != Py_None && PyBytes_AsStringAndSize(object, &data, &size) < 0) {
    return 0;
  }
  *static_cast<shoal_bytes*>(bytes) = {reinterpret_cast<std::uint8_t*>(data),
                                       static_cast<std::uint64_t>(size)};
  return 1;
}

shoal_status Failure::write_to(const shoal_writer& error) const {
  error.write(error.state, detail::to_abi(text));
  return status;
}

Failure take_failure() {
  PyObject* type = nullptr;
  PyObject* value = nullptr;
  PyObject* traceback = nullptr;
  PyErr_Fetch(&type, &value, &traceback);
  PyErr_NormalizeException(&type, &value, &traceback);
  const Object owned[] = {Object(type), Object(value), Object(traceback)};
  if (traceback != nullptr) PyException_SetTraceback(value, traceback);

  Failure failure;
  shoal_bytes text = detail::to_abi("an exception that cannot be described");
  const Object module(PyImport_ImportModule("shoal._host"));
  Object described(module ? PyObject_CallMethod(module.get(), "describe_failure", "(O)", value) : nullptr);
  if (described) {
    PyArg_ParseTuple(described.get(), "IO&", &failure.status, borrow_bytes, &text);
  } else {
    PyErr_Clear();
    described.reset(PyObject_Repr(value));
    if (described) borrow_bytes(described.get(), &text);
  }
  PyErr_Clear();
  failure.text = detail::to_view(text);
  return failure;
}

}  // namespace shoal::python
