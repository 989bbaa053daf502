#pragma once
// The functions `encode_parts` and `decode_parts` of shoal/_row_keys.py, with the C++ SDK's encoding.

#include <algorithm>
#include <cstdint>
#include <new>
#include <string>

#include "interpreter.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/row_keys.hpp"

namespace shoal::python {

// Returns false if it has raised an exception.
inline bool append_part(PyObject* part, Buffer& key) {
  if (shoal_bytes text{}; PyBytes_Check(part) && borrow_bytes(part, &text)) {
    detail::append_key_text(detail::to_view(text), key);
    return true;
  }
  const Object number(PyNumber_Index(part));
  if (!number) return false;
  int overflow = 0;
  const long long value = PyLong_AsLongLongAndOverflow(number.get(), &overflow);
  const auto bits =
      overflow == 0 ? static_cast<std::uint64_t>(value) : PyLong_AsUnsignedLongLong(number.get());
  if (overflow != 0 && PyErr_Occurred() != nullptr) {
    PyErr_SetString(PyExc_OverflowError, "an integer in a key must fit into 64 bits");
    return false;
  }
  detail::append_key_integer({bits, overflow == 0 && value < 0}, key);
  return true;
}

inline PyObject* encode_parts(PyObject*, PyObject* arguments) try {
  shoal_bytes prefix{};
  PyObject* parts = nullptr;
  if (!PyArg_ParseTuple(arguments, "O&O!", borrow_bytes, &prefix, &PyTuple_Type, &parts)) return nullptr;
  Buffer key;
  key.append(detail::to_view(prefix));
  for (Py_ssize_t index = 0, count = PyTuple_Size(parts); index < count; ++index) {
    if (!append_part(PyTuple_GetItem(parts, index), key)) return nullptr;
  }
  return to_python(detail::to_abi(key.view()));
} catch (const std::bad_alloc&) {
  return PyErr_NoMemory();
}

inline PyObject* take_part(detail::KeyParser& parser) {
  if (parser.at_text()) {
    const std::string text = parser.text();
    return PyUnicode_DecodeUTF8(text.data(), std::ssize(text), "surrogateescape");
  }
  const auto [bits, is_negative] = parser.integer();
  return is_negative ? PyLong_FromLongLong(static_cast<std::int64_t>(bits))
                     : PyLong_FromUnsignedLongLong(bits);
}

inline PyObject* decode_parts(PyObject*, PyObject* arguments) try {
  shoal_bytes key{};
  shoal_bytes prefix{};
  if (!PyArg_ParseTuple(arguments, "O&|O&", borrow_bytes, &key, borrow_bytes, &prefix)) return nullptr;
  Object parts(PyList_New(0));
  for (detail::KeyParser parser(detail::to_view(key).substr(std::min(prefix.size, key.size)));
       parts && !parser.at_end();) {
    const Object part(take_part(parser));
    if (!part || PyList_Append(parts.get(), part.get()) < 0) return nullptr;
  }
  return parts.release();
} catch (const DecodeError&) {
  return PyErr_Format(PyExc_ValueError, "the row's key is malformed");
} catch (const std::bad_alloc&) {
  return PyErr_NoMemory();
}

}  // namespace shoal::python
