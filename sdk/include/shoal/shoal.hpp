#pragma once
// Includes everything that a module needs except codecs and rows: add shoal/json.hpp, shoal/msgpack.hpp or
// shoal/rows.hpp. It depends only on the standard library.

#include "shoal/codec.hpp"
#include "shoal/context.hpp"
#include "shoal/entity.hpp"
#include "shoal/errors.hpp"
#include "shoal/fields.hpp"
#include "shoal/host.hpp"
#include "shoal/messages.hpp"
#include "shoal/module.hpp"
#include "shoal/offsets.hpp"
#include "shoal/protocol.hpp"
#include "shoal/record.hpp"
#include "shoal/replicas.hpp"
