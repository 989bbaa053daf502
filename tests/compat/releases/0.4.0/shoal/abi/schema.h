/* Shoal module ABI, extension "shoal.schema/1": the JSON Schemas of a module's messages and replies, from
 * which the host generates OpenAPI documents. The extension "shoal.stored-shapes/1" has the same table, and
 * describes the module's states and rows, so that a host can compare two versions. Both are optional. */
#ifndef SHOAL_ABI_SCHEMA_H
#define SHOAL_ABI_SCHEMA_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_SCHEMA_FACTORY_ID "shoal.schema/1"
#define SHOAL_STORED_SHAPES_FACTORY_ID "shoal.stored-shapes/1"

#define SHOAL_SCHEMA_BYTES_MAX 1048576u

typedef struct shoal_schema_factory {
  uint32_t size; /* sizeof(shoal_schema_factory) */
  uint32_t reserved;
  /* Writes one JSON document of at most SHOAL_SCHEMA_BYTES_MAX bytes for all of the module's entity types.
   * `sdk/ABI.md` specifies its format. Called once, after `init`. If it fails, the module still loads, and
   * has no schemas. [control] */
  shoal_status (*write)(void* instance, const shoal_writer* writer);
} shoal_schema_factory;

#ifdef __cplusplus
}
#endif

#endif
