#include "journal/store/rocks_options.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/write_buffer_manager.h>

#include <algorithm>
#include <memory>

#include "journal/store/rocks_disk.hpp"
#include "journal/store/store_codec.hpp"

namespace shoal::journal {

namespace {

constexpr int open_files_max = 256;
// One job flushes. A full compaction can take hours, so others must merge the new runs meanwhile.
constexpr int background_jobs = 4;
constexpr int filter_bits_a_key = 10;  // a false positive rate of about 1%
constexpr double memtable_filter_share = 0.03;
constexpr std::size_t memtable_bytes_max = 64 * 1024 * 1024;
constexpr int cache_shard_bits = 4;
// Hot states and rows are in the lanes' memory anyway, so data blocks must not displace indexes and filters.
constexpr double index_cache_share = 0.9;
// Each read probes the filters of all sorted runs. Writes stall at the maximum.
constexpr int sorted_runs_target = 10;
constexpr int sorted_runs_max = 30;
// A run is merged with newer ones that have two thirds of its size. With RocksDB's default, a few runs of
// similar size would stay apart, and each small flush would then rewrite a large run.
constexpr unsigned merge_ratio_percent = 50;
constexpr unsigned obsolete_percent_max = 100;  // of the oldest run
constexpr std::size_t compaction_read_bytes = 128 * 1024;

// RocksDB's info log is disabled, because writing it could fail, and each call returns its own errors.
class NoLog final : public rocksdb::Logger {
 public:
  using rocksdb::Logger::Logv;
  void Logv(const char*, va_list) override {}
};

// Lets the filters say whether a file has any rows of an entity.
class RowPrefix final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "shoal.RowPrefix"; }
  rocksdb::Slice Transform(const rocksdb::Slice& key) const override {
    return row_prefix_of(key.ToStringView());
  }
  bool InDomain(const rocksdb::Slice& key) const override { return !Transform(key).empty(); }
};

// Universal compaction rewrites a state about once for each doubling of the store. It must not be triggered
// by deletions, because it would then merge each such flush with the whole store.
void set_compaction(rocksdb::Options& database) {
  database.compaction_style = rocksdb::kCompactionStyleUniversal;
  database.compaction_options_universal.size_ratio = merge_ratio_percent;
  database.compaction_options_universal.max_size_amplification_percent = obsolete_percent_max;
  database.level0_file_num_compaction_trigger = sorted_runs_target;
  database.level0_slowdown_writes_trigger = database.level0_stop_writes_trigger = sorted_runs_max;
  database.compaction_readahead_size = compaction_read_bytes;
  // A compaction holds the index and the filter of its output file in memory.
  database.target_file_size_base = database.write_buffer_size;
  database.target_file_size_multiplier = 2;  // so that the open files cover a large store
  database.max_background_jobs = background_jobs;
}

}  // namespace

rocksdb::Options database_options(std::size_t cache_bytes, rocksdb::Env* env) {
  const auto cache = rocksdb::NewLRUCache(cache_bytes, cache_shard_bits, false, index_cache_share);
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.checksum = rocksdb::kXXH3;  // RocksDisk verifies it too
  table.cache_index_and_filter_blocks = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(filter_bits_a_key));
  // Unpartitioned, the index or filter of a large file outgrows a shard of the cache. It would then be read
  // from the disk again for each request.
  table.index_type = rocksdb::BlockBasedTableOptions::kTwoLevelIndexSearch;
  table.partition_filters = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  rocksdb::Options database;
  database.prefix_extractor = std::make_shared<RowPrefix>();
  database.env = env;
  database.create_if_missing = true;
  database.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  database.table_factory = RocksDisk::watch(database.table_factory);
  // Most reads miss the cache, and would each decompress a block. Even LZ4 slows compactions by a third.
  database.compression = rocksdb::kNoCompression;
  // A filter spares most reads the search of the memtables.
  database.memtable_whole_key_filtering = true;
  database.memtable_prefix_bloom_size_ratio = memtable_filter_share;
  // The cache lends its memory to the memtables. The second one exists only during a flush.
  database.write_buffer_size = std::min(cache_bytes / 8 * 3, memtable_bytes_max);
  database.write_buffer_manager = std::make_shared<rocksdb::WriteBufferManager>(cache_bytes / 8 * 7, cache);
  database.avoid_flush_during_shutdown = true;  // that flush would wait for compactions
  set_compaction(database);
  database.max_open_files = open_files_max;
  database.info_log = std::make_shared<NoLog>();
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  return database;
}

}  // namespace shoal::journal
