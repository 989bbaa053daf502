#pragma once
// Includes the parts of msgpack-cxx that the codec uses. The target shoal::msgpack defines both macros, but a
// module can use rows or windows without linking it.

#if !__has_include(<msgpack/pack.hpp>)
#error "MessagePack, rows and windows need msgpack-cxx. On Debian and Ubuntu: apt install libmsgpack-cxx-dev"
#endif

#if !defined(MSGPACK_NO_BOOST) && !__has_include(<boost/assert.hpp>)
#define MSGPACK_NO_BOOST
#endif
// Otherwise the library would allocate a stack for each token.
#ifndef MSGPACK_EMBED_STACK_SIZE
#define MSGPACK_EMBED_STACK_SIZE 0
#endif

// The first of the library's headers uses these without including them.
#include <cstddef>
#include <cstdint>

#include <msgpack/null_visitor.hpp>
#include <msgpack/pack.hpp>
#include <msgpack/unpack.hpp>
