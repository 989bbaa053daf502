/* Shoal module ABI: the basic types that all other ABI headers use.
 *
 * The ABI is C11. Structs start with their size and grow only at the end, except for those marked as frozen,
 * which never change. Only plain data, function pointers and borrowed bytes cross the boundary; exceptions,
 * C++ types and memory ownership do not. See `sdk/ABI.md` for the complete rules. */
#ifndef SHOAL_ABI_BASE_H
#define SHOAL_ABI_BASE_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The result of a call. Values are never reused. */
typedef uint32_t shoal_status;
enum {
  SHOAL_STATUS_OK = 0,
  SHOAL_STATUS_FAILED = 1,           /* the callee failed; `set_error` or a writer may hold the reason */
  SHOAL_STATUS_UNSUPPORTED = 2,      /* the host or its configuration does not support the call */
  SHOAL_STATUS_INVALID_ARGUMENT = 3, /* an argument is out of its documented range */
  SHOAL_STATUS_WRONG_PHASE = 4,      /* the call is not allowed in the turn's phase */
  SHOAL_STATUS_TOO_LARGE = 5,        /* a size or count limit would be exceeded; nothing was done */
  SHOAL_STATUS_NOT_FOUND = 6,        /* the named thing does not exist (sink, header, config key) */
  SHOAL_STATUS_UNDECODABLE = 7,      /* the bytes do not match the codec or the type */
  SHOAL_STATUS_DEAD_LETTER = 8,      /* from `admit`: the record is rejected as a dead letter */
  SHOAL_STATUS_OVERLOADED = 9,       /* rejected because a queue or buffer is full */
  SHOAL_STATUS_DEADLINE = 10,        /* the call timed out */
  SHOAL_STATUS_NOT_ACTIVE = 11,      /* an only-if-active message found no active entity */
  SHOAL_STATUS_OUT_OF_MEMORY = 12,   /* an allocation failed */
  /* The following statuses end an ask. */
  SHOAL_STATUS_IN_DOUBT = 13,       /* the message may have run, or may still run */
  SHOAL_STATUS_UNAVAILABLE = 14,    /* the message has not run, because its shard is not open */
  SHOAL_STATUS_NO_REPLY = 15,       /* the turn has succeeded without a reply */
  SHOAL_STATUS_REPLY_NOT_KEPT = 16, /* an earlier request with this id has run; its reply was above 4 KiB */
  SHOAL_STATUS_IN_PROGRESS = 17,    /* an earlier request with this id has not been answered yet */
  SHOAL_STATUS_KEY_REUSED = 18,     /* the idempotency key was first used with another message or body */
  /* From a constructor or a handler: the turn cannot succeed now, and the host repeats it later. */
  SHOAL_STATUS_RETRY = 19
};

/* Borrowed bytes. `data == NULL` means null (absent), which differs from empty (`data != NULL` and `size
 * == 0`). Frozen. */
typedef struct shoal_bytes {
  const uint8_t* data;
  uint64_t size; /* bytes */
} shoal_bytes;

/* How a body is encoded. */
typedef uint32_t shoal_codec;
enum {
  SHOAL_CODEC_BYTES = 0,  /* opaque */
  SHOAL_CODEC_JSON = 1,   /* one JSON value, UTF-8 */
  SHOAL_CODEC_MSGPACK = 2 /* one MessagePack value */
};

/* Receives a value in chunks. Valid only during the call that it is passed to. */
typedef struct shoal_writer {
  uint32_t size; /* sizeof(shoal_writer) */
  uint32_t reserved;
  void* state;
  /* Appends a chunk. Returns TOO_LARGE if the receiver's size limit is exceeded. */
  shoal_status (*write)(void* state, shoal_bytes chunk);
} shoal_writer;

/* Provides a value in chunks. Valid only during the call that it is passed to. */
typedef struct shoal_reader {
  uint32_t size; /* sizeof(shoal_reader) */
  uint32_t reserved;
  void* state;
  uint64_t total_size; /* of the whole value, in bytes */
  /* Returns the next chunk of 1 to `size_max` bytes, valid until the next call. A chunk of size 0 marks
   * the end. */
  shoal_status (*read)(void* state, uint64_t size_max, shoal_bytes* chunk);
} shoal_reader;

/* The host's memory allocator. Frozen, because shoal_host contains it. [any-thread] */
typedef struct shoal_allocator {
  uint32_t size; /* sizeof(shoal_allocator) */
  uint32_t reserved;
  void* state;
  /* `alignment` must be a power of two. Returns NULL if memory is exhausted. */
  void* (*allocate)(void* state, uint64_t size, uint64_t alignment);
  /* Frees memory from this allocator's `allocate`. Size and alignment must match that call. */
  void (*release)(void* state, void* memory, uint64_t size, uint64_t alignment);
} shoal_allocator;

/* One value of a configuration table. */
typedef uint32_t shoal_value_kind;
enum {
  SHOAL_VALUE_STRING = 1,
  SHOAL_VALUE_INTEGER = 2,
  SHOAL_VALUE_FLOAT = 3,
  SHOAL_VALUE_BOOLEAN = 4,
  SHOAL_VALUE_OTHER = 5 /* an array, table or date, given as JSON */
};

typedef struct shoal_value {
  uint32_t size; /* sizeof(shoal_value), set by the caller */
  shoal_value_kind kind;
  shoal_bytes string; /* STRING: UTF-8; OTHER: JSON. Valid as long as the shoal_config */
  int64_t integer;    /* INTEGER; BOOLEAN as 0 or 1 */
  double real;        /* FLOAT; INTEGER converted */
} shoal_value;

/* The `config` table of a module or a type, from the host's TOML file. Valid only during the call that it
 * is passed to. */
typedef struct shoal_config {
  uint32_t size; /* sizeof(shoal_config) */
  uint32_t reserved;
  const void* state;
  shoal_bytes json; /* the whole table as one JSON object */
  /* Looks up a dotted path. Returns OK or NOT_FOUND. */
  shoal_status (*get)(const void* state, shoal_bytes path, shoal_value* value);
} shoal_config;

#ifdef __cplusplus
}
#endif

#endif
