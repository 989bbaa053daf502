/* Shoal module ABI: allocation strategies, which say on which member each shard of a type should be.
 *
 * A strategy is one pure function: the same view gives the same answer. It is asked again with its own
 * answer until that stays the same. The answer is a goal; the coordinator moves the shards. A module has
 * entity types or strategies, not both. A strategy runs in a process of its own, on one thread. [strategy] */
#ifndef SHOAL_ABI_ALLOCATION_H
#define SHOAL_ABI_ALLOCATION_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_ALLOCATION_FACTORY_ID "shoal.allocation/1"

#define SHOAL_NO_MEMBER UINT32_MAX

/* Work is time on a lane, in microseconds a second, as a mean of five minutes: 1,000,000 is one busy lane. */

/* A member that may have shards of this type. Its numbers leave out the shards of this type. */
typedef struct shoal_member {
  uint32_t size;    /* sizeof(shoal_member), the stride of a table of them */
  uint32_t lanes;   /* at least 1 */
  shoal_bytes name; /* node.name: the same after a restart */
  const shoal_bytes* roles;
  uint32_t role_count;
  uint32_t other_shards;
  uint64_t other_work_us;
  uint64_t other_memory_bytes;
  uint64_t memory_bytes_max; /* its limit; 0: not known */
} shoal_member;

enum { SHOAL_SHARD_FIXED = 1U }; /* a change of its home is passed over */

typedef struct shoal_shard {
  uint32_t size;  /* sizeof(shoal_shard), the stride of a table of them */
  uint32_t flags; /* SHOAL_SHARD_... */
  /* The index of a member. In: where it is; SHOAL_NO_MEMBER where it needs a home, or is fixed at a host that
   * is not in the view. Out: where it should be. */
  uint32_t home;
  uint32_t work_us; /* of its turns, and of reading its partitions; the type's mean where it is not known */
  uint64_t memory_bytes;
  uint64_t log_bytes; /* that a new home has to read */
} shoal_shard;

/* Valid for the call it is passed to. */
typedef struct shoal_allocation {
  uint32_t size;               /* sizeof(shoal_allocation) */
  uint32_t member_count;       /* at least 1 */
  const shoal_member* members; /* the oldest first */
  shoal_shard* shards;         /* by number */
  uint32_t shard_count;        /* at least 1 */
  uint32_t reserved;
  shoal_bytes type;
  void* state;
  /* Says why a shard has got another home. UTF-8; 200 bytes are kept. The last call for a shard counts. */
  void (*explain)(void* state, uint32_t shard, shoal_bytes reason);
} shoal_allocation;

/* A status other than OK is a failure, with its reason in `error`. */
typedef struct shoal_strategy {
  uint32_t size; /* sizeof(shoal_strategy), the stride of a table of them */
  uint32_t reserved;
  const char* name; /* `[a-z][a-z0-9_-]{0,63}` */
  /* Reads a type's `strategy_config`, and makes what `plan` gets. It refuses a setting that it does not
   * have, and names those that it has. NULL: the strategy has no settings, and `plan` gets NULL. */
  shoal_status (*configure)(void* instance, const shoal_config* config, const shoal_writer* error,
                            void** strategy);
  /* Frees what `configure` made. May be NULL. */
  void (*release)(void* strategy);
  /* Sets `home` of the shards. Each that is not fixed has one afterwards. */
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
