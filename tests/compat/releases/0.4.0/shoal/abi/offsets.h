/* Shoal module ABI, extension "shoal.offsets/1": a module that stores Kafka offsets itself, for example in
 * its own database. A source selects it with offsets = "module:ID", and then commits no offsets to Kafka.
 * With listener = "module:ID", the module is the rebalance listener of a source that has joined its consumer
 * group, and the offsets are committed as usual. */
#ifndef SHOAL_ABI_OFFSETS_H
#define SHOAL_ABI_OFFSETS_H

#include "shoal/abi/base.h"

#ifdef __cplusplus
extern "C" {
#endif

#define SHOAL_OFFSETS_FACTORY_ID "shoal.offsets/1"

#define SHOAL_OFFSET_UNKNOWN INT64_C(-1)

/* One partition of a topic. */
typedef struct shoal_partition_offset {
  uint32_t size; /* sizeof(shoal_partition_offset), which is also the array stride */
  int32_t partition;
  int64_t offset; /* the offset of the next record to read, or SHOAL_OFFSET_UNKNOWN */
} shoal_partition_offset;

/* The host calls these functions on a dedicated thread. They may block, which delays the source but not
 * running turns. Any status other than OK is a failure, whose reason is written to `error`. [offsets] */
typedef struct shoal_offsets_factory {
  uint32_t size; /* sizeof(shoal_offsets_factory) */
  uint32_t reserved;
  /* Sets the `offset` at which the source starts reading each partition. If it is left at
   * SHOAL_OFFSET_UNKNOWN, the source's `start` setting applies. Called before any record of these
   * partitions is read. In a cluster, it is called for the partitions of shards that move to this host,
   * unless the shard's log or its previous host supplies the offset. In a consumer group, it is called for
   * each partition that is assigned, and SHOAL_OFFSET_UNKNOWN selects the committed offset. A failed call is
   * retried at most twice per second. */
  shoal_status (*start_offsets)(void* instance, shoal_bytes source, shoal_bytes topic,
                                shoal_partition_offset* partitions, uint32_t partition_count,
                                const shoal_writer* error);
  /* Reports that the host has stopped reading these partitions. All records before each `offset` have been
   * processed; later ones may or may not have been. Called once at the end of a graceful shutdown, while
   * no turn runs. In a cluster, it is also called for the partitions of shards that move away, so all
   * members must share one store. A killed host does not call it, so for exactly-once processing the turns
   * must store the offsets with their data. In a consumer group, it is called for each revoked partition that
   * was being read, and the rebalance waits for the call, up to sharding.handover_timeout. */
  shoal_status (*released)(void* instance, shoal_bytes source, shoal_bytes topic,
                           const shoal_partition_offset* partitions, uint32_t partition_count,
                           const shoal_writer* error);
  /* Optional. Called instead of `released` for partitions that the consumer group has taken away without a
   * final commit, so that another member may be reading them already. Each `offset` is
   * SHOAL_OFFSET_UNKNOWN. */
  shoal_status (*lost)(void* instance, shoal_bytes source, shoal_bytes topic,
                       const shoal_partition_offset* partitions, uint32_t partition_count,
                       const shoal_writer* error);
} shoal_offsets_factory;

#ifdef __cplusplus
}
#endif

#endif
