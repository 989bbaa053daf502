/* Shoal module ABI, extension "shoal.allocation/1": strategies that assign the shards of an entity type to
 * cluster members.
 *
 * A strategy is a pure function: the same view must yield the same answer. The host calls it repeatedly,
 * applying each answer, until the answer is stable. The result is a target assignment, towards which the
 * coordinator moves shards. A module contains either entity types or strategies. Each strategy runs in a
 * separate process, on one thread. [strategy] */
#ifndef SHOAL_ABI_ALLOCATION_H
#define SHOAL_ABI_ALLOCATION_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_ALLOCATION_FACTORY_ID "shoal.allocation/1"

#define SHOAL_NO_MEMBER UINT32_MAX

/* Work is lane time in microseconds per second, averaged over five minutes: 1,000,000 is
 * one fully busy lane. */

/* A member that is eligible for shards of this type. The `other_` totals exclude this type's shards. */
typedef struct shoal_member {
  uint32_t size;    /* sizeof(shoal_member), which is also the array stride */
  uint32_t lanes;   /* at least 1 */
  shoal_bytes name; /* node.name, which is stable across restarts */
  const shoal_bytes* roles;
  uint32_t role_count;
  uint32_t other_shards;
  uint64_t other_work_us;
  uint64_t other_memory_bytes;
  uint64_t memory_bytes_max; /* the memory limit, or 0 if unknown */
  shoal_bytes zone;          /* node.zone, or empty. */
} shoal_member;

enum { SHOAL_SHARD_FIXED = 1U }; /* changes to the shard's home are ignored */

typedef struct shoal_shard {
  uint32_t size;  /* sizeof(shoal_shard), which is also the array stride */
  uint32_t flags; /* SHOAL_SHARD_... */
  /* An index into `members`. On input, the current home: SHOAL_NO_MEMBER if the shard is unassigned, or is
   * fixed on a host that is not in the view. On output, the desired home. */
  uint32_t home;
  uint32_t work_us; /* for turns and reading partitions; the type's average if unknown */
  uint64_t memory_bytes;
  uint64_t log_bytes; /* what a new home must read to recover the shard */
  /* The members that have the shard's state although they do not run it, such as standbys that have caught
   * up, as indexes into `members`. A move to one of them reads almost nothing. */
  const uint32_t* warm;
  uint32_t warm_count;
  uint32_t reserved;
} shoal_shard;

/* The argument of `plan`. Valid only during that call. */
typedef struct shoal_allocation {
  uint32_t size;               /* sizeof(shoal_allocation) */
  uint32_t member_count;       /* at least 1 */
  const shoal_member* members; /* oldest first */
  shoal_shard* shards;         /* indexed by shard number */
  uint32_t shard_count;        /* at least 1 */
  uint32_t reserved;
  shoal_bytes type;
  void* state;
  /* Records why a shard was reassigned. The reason is UTF-8, truncated to 200 bytes. The last call for a
   * shard wins. */
  void (*explain)(void* state, uint32_t shard, shoal_bytes reason);
  /* Sets `*shard` to the shard of an entity id. Returns UNSUPPORTED if the host does not know the type's
   * partitioner. */
  shoal_status (*shard_of)(void* state, shoal_bytes entity_id, uint32_t* shard);
} shoal_allocation;

/* Any status other than OK is a failure, whose reason is written to `error`. */
typedef struct shoal_strategy {
  uint32_t size; /* sizeof(shoal_strategy), which is also the array stride */
  uint32_t reserved;
  const char* name; /* `[a-z][a-z0-9_-]{0,63}` */
  /* Reads a type's `strategy_config` and creates the object that `plan` receives. It should reject unknown
   * settings and list the known ones. If NULL, the strategy has no settings and `plan` receives NULL. */
  shoal_status (*configure)(void* instance, const shoal_config* config, const shoal_writer* error,
                            void** strategy);
  /* Frees the object that `configure` created. May be NULL. */
  void (*release)(void* strategy);
  /* Sets the shards' `home` fields. Every shard that is not fixed must have a home afterwards. */
  shoal_status (*plan)(void* strategy, shoal_allocation* allocation, const shoal_writer* error);
} shoal_strategy;

typedef struct shoal_allocation_factory {
  uint32_t size;           /* sizeof(shoal_allocation_factory) */
  uint32_t strategy_count; /* 1 to 16 */
  const shoal_strategy* strategies;
} shoal_allocation_factory;

#ifdef __cplusplus
}
#endif

#endif
