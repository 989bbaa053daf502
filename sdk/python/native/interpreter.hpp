#pragma once
// The process's Python interpreter, which is started once and never finalized. Only Python's stable ABI is
// used. Everything except `start_interpreter` and the constructor of `Gil` requires the GIL.

#include <Python.h>

#include <memory>
#include <string>

#include "shoal/abi/base.h"

namespace shoal::python {

struct DropReference {
  void operator()(PyObject* object) const { Py_DecRef(object); }
};
// A strong reference. A null result means that an exception is pending.
using Object = std::unique_ptr<PyObject, DropReference>;

// Starts the interpreter unless it is running. [any-thread]
void start_interpreter();

// Holds the GIL. [any-thread]
class Gil {
 public:
  Gil();
  ~Gil() { PyGILState_Release(state_); }
  Gil(const Gil&) = delete;
  Gil& operator=(const Gil&) = delete;

 private:
  PyGILState_STATE state_;
};

// Returns a new reference to a copy as `bytes`, or to None for null bytes.
PyObject* to_python(shoal_bytes bytes);
// A converter for the format "O&", which borrows a `bytes`, a `str` or None as shoal_bytes.
int borrow_bytes(PyObject* object, void* bytes);

struct Failure {
  shoal_status write_to(const shoal_writer& error) const;

  shoal_status status = SHOAL_STATUS_FAILED;
  std::string text;
};
// Clears and describes the pending exception.
Failure take_failure();

}  // namespace shoal::python
