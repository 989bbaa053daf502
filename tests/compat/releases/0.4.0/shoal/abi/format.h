/* Shoal module ABI, extension "shoal.format/1": formats, which convert between the bytes of a Kafka record
 * and the codec of a message. A source or a sink selects one with format = "NAME". A module that has formats
 * has no entity types and no strategies. */
#ifndef SHOAL_ABI_FORMAT_H
#define SHOAL_ABI_FORMAT_H

#include "shoal/abi/base.h"
#include "shoal/abi/entity.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_FORMAT_FACTORY_ID "shoal.format/1"

/* The host refuses a larger result of a conversion. */
#define SHOAL_FORMAT_BYTES_MAX 16777216u

typedef uint32_t shoal_record_part;
enum { SHOAL_RECORD_VALUE = 0, SHOAL_RECORD_KEY = 1 };

/* What to convert. Valid only during the call. */
typedef struct shoal_format_input {
  uint32_t size; /* sizeof(shoal_format_input) */
  shoal_record_part part;
  shoal_codec codec; /* JSON or MSGPACK: what `decode` must produce, or what `encode` receives */
  uint32_t reserved;
  shoal_bytes topic;
  shoal_bytes bytes;          /* never null: a null key or value is not converted */
  const shoal_record* record; /* the consumed record, for its headers; may be NULL */
} shoal_format_input;

/* The converter owns these bytes, which stay valid until its next call. */
typedef struct shoal_format_output {
  uint32_t size; /* sizeof(shoal_format_output), set by the host */
  uint32_t reserved;
  shoal_bytes bytes;
  shoal_bytes type_name; /* from `decode` and `describe`: the name of the record's type; may be null */
} shoal_format_output;

/* The writer is only opened to check a plan. It must change nothing, and is never used. */
#define SHOAL_SINK_CHECK_ONLY 1u

/* The keys or the values of a sink. Valid only during the call. A setting that is absent is empty. */
typedef struct shoal_format_sink {
  uint32_t size; /* sizeof(shoal_format_sink) */
  shoal_record_part part;
  uint32_t flags; /* SHOAL_SINK_… */
  uint32_t reserved;
  shoal_bytes topic;
  shoal_bytes subject;
  shoal_bytes schema_name; /* the name of the sink's schema file */
  shoal_bytes schema;      /* the content of that file */
} shoal_format_sink;

/* A function that does not return OK writes the reason to `error`. RETRY means that the same call may succeed
 * later, and any other status except OUT_OF_MEMORY that the input is invalid. */
typedef struct shoal_format {
  uint32_t size; /* sizeof(shoal_format), which is also the array stride */
  uint32_t reserved;
  const char* name; /* `[a-z][a-z0-9_-]{0,63}` */
  /* Creates and destroys a converter, which only one thread uses at a time. They must not block.
   * [any-thread] */
  shoal_status (*create)(void* instance, const shoal_writer* error, void** converter);
  void (*destroy)(void* converter);
  /* Converts a record's key or value to the codec. It must not block: after RETRY, the partition waits, and
   * the host repeats the call. NULL if the format only writes. [lane] */
  shoal_status (*decode)(void* converter, const shoal_format_input* input, shoal_format_output* output,
                         const shoal_writer* error);
  /* Like `decode`, but produces the JSON Schema of the decoded value. It may block. May be NULL. */
  shoal_status (*describe)(void* converter, const shoal_format_input* input, shoal_format_output* output,
                           const shoal_writer* error);
  /* The remaining functions are all NULL if the format only reads. `open_writer` prepares what `encode` needs
   * for one sink. It may block, and never runs on a lane. `close_writer` must not block. [any-thread] */
  shoal_status (*open_writer)(void* instance, const shoal_format_sink* sink, const shoal_writer* error,
                              void** writer);
  void (*close_writer)(void* writer);
  /* Converts an emitted key or value from the codec. Threads share `writer`. It must not block. [lane] */
  shoal_status (*encode)(void* converter, const void* writer, const shoal_format_input* input,
                         shoal_format_output* output, const shoal_writer* error);
} shoal_format;

typedef struct shoal_format_factory {
  uint32_t size;         /* sizeof(shoal_format_factory) */
  uint32_t format_count; /* 1 to 16 */
  const shoal_format* formats;
} shoal_format_factory;

#ifdef __cplusplus
}
#endif

#endif
