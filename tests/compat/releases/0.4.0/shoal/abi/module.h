/* Shoal module ABI: a module's entry point, and the services that the host provides to it.
 *
 * A module exports exactly one symbol, `shoal_module_entry`. The host checks `magic`, `size` and `abi`
 * before it reads any other field. */
#ifndef SHOAL_ABI_MODULE_H
#define SHOAL_ABI_MODULE_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_MODULE_MAGIC UINT64_C(0x454c444f4d4c4853) /* "SHLMODLE", little endian */

/* The ABI revision. A host loads the modules of its own revision, back to the previous release's. */
#define SHOAL_ABI UINT32_C(4)

#define SHOAL_MODULE_ENTRY_NAME "shoal_module_entry"

typedef uint32_t shoal_log_level;
enum { SHOAL_LOG_DEBUG = 1, SHOAL_LOG_INFO = 2, SHOAL_LOG_WARNING = 3, SHOAL_LOG_ERROR = 4 };

typedef uint32_t shoal_metric_kind;
enum { SHOAL_METRIC_COUNTER = 1, SHOAL_METRIC_GAUGE = 2, SHOAL_METRIC_HISTOGRAM = 3 };

/* The host's services for a loaded module. Valid from `init` until `deinit` returns. */
typedef struct shoal_host {
  uint32_t size; /* sizeof(shoal_host) */
  uint32_t abi;  /* SHOAL_ABI of the host */
  void* state;
  const char* version; /* the host's version, such as "0.3.0" */
  shoal_allocator allocator;
  /* Writes a line of UTF-8, truncated to 4,096 bytes, to the host's log under the module's name.
   * [any-thread] */
  void (*log)(void* state, shoal_log_level level, shoal_bytes text);
  /* Registers a metric and returns its number in `*metric`. The name must match `[a-z][a-z0-9_]{0,63}`,
   * and the same name yields the same number. Returns TOO_LARGE beyond 64 metrics per module. Allowed only
   * in `init` and `configure`. [control] */
  shoal_status (*register_metric)(void* state, shoal_metric_kind kind, shoal_bytes name, shoal_bytes help,
                                  uint32_t* metric);
  /* Adds to a counter or sets a gauge. Returns INVALID_ARGUMENT for an unknown metric. [any-thread] */
  shoal_status (*update_metric)(void* state, uint32_t metric, int64_t value);
  /* In `init` and `configure`, declares that the module is not ready: the input of its types waits until
   * `set_ready`, except for replicated types and local workers. A later call updates the reason, and is
   * ignored if the module is ready. `reason` is UTF-8 for operators, truncated to 512 bytes. [any-thread] */
  void (*set_not_ready)(void* state, shoal_bytes reason);
  /* Declares that the module is ready, which it then remains. [any-thread] */
  void (*set_ready)(void* state);
  /* The absolute path of the directory with the data files of the module's bundle, which the module must not
   * change. NULL if the module was not loaded from a bundle. */
  const char* data_directory;
  /* The absolute path of a directory, which may not exist yet, for what the module can fetch or compute
   * again. All versions of the module share it, and it outlasts a restart. NULL if there is none. */
  const char* cache_directory;
  /* Replaces the metrics that the module keeps itself, such as those of a library. The host exports them
   * beside the registered ones. sdk/ABI.md specifies the JSON. Returns TOO_LARGE beyond 4 MiB.
   * [any-thread] */
  shoal_status (*publish_metrics)(void* state, shoal_bytes json);
  /* Like `register_metric`, with up to 8 distinct labels, which are named like metrics, but not `le` or
   * `overflow`. A histogram, and no other kind, has 1 to 64 finite and ascending upper `bounds`. [control] */
  shoal_status (*register_family)(void* state, shoal_metric_kind kind, shoal_bytes name, shoal_bytes help,
                                  const shoal_bytes* labels, uint64_t label_count, const double* bounds,
                                  uint64_t bound_count, uint32_t* metric);
  /* Returns in `*series` the number with which to update a metric for one value of each of its labels.
   * sdk/ABI.md has the limits. [any-thread] */
  shoal_status (*find_series)(void* state, uint32_t metric, const shoal_bytes* values, uint64_t value_count,
                              uint32_t* series);
  /* Adds a value to a histogram. Returns INVALID_ARGUMENT unless it is finite. [any-thread] */
  shoal_status (*observe_metric)(void* state, uint32_t metric, double value);
} shoal_host;

typedef struct shoal_module {
  uint64_t magic;         /* SHOAL_MODULE_MAGIC */
  uint32_t size;          /* sizeof(shoal_module) */
  uint32_t abi;           /* SHOAL_ABI the module was built with */
  const char* id;         /* `[a-z][a-z0-9_-]{0,63}` */
  const char* version;    /* free text, at most 64 bytes */
  const char* built_with; /* the compiler and standard library, for diagnostics */
  /* Called once, before any other function. `*instance` is passed to all later calls. On failure, it
   * writes the reason to `error`, and `deinit` is not called. [control] */
  shoal_status (*init)(const shoal_host* host, const shoal_config* config, const shoal_writer* error,
                       void** instance);
  /* Called once no entity uses this copy of the module. It must stop the module's background work before
   * it returns. */
  shoal_status (*quiesce)(void* instance);
  /* Frees the object that `init` created. This is the last call. */
  void (*deinit)(void* instance);
  /* Returns the table of the extension with this id, such as "shoal.entity/1", or NULL. The table must be
   * static. */
  const void* (*get_factory)(void* instance, const char* id);
} shoal_module;

#if defined(__GNUC__)
#define SHOAL_EXPORT __attribute__((visibility("default")))
#else
#define SHOAL_EXPORT
#endif

/* The module's only exported function. It returns a static table. */
SHOAL_EXPORT const shoal_module* shoal_module_entry(void);

#ifdef __cplusplus
}
#endif

#endif
