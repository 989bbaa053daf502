#include "journal/store/rocks_options.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>
#include <rocksdb/write_buffer_manager.h>

#include <algorithm>
#include <memory>
#include <vector>

#include "journal/store/store_codec.hpp"

#include "journal/store/rocks_disk.hpp"

namespace shoal::journal {

namespace {

constexpr int open_files_max = 256;
constexpr int background_jobs = 2;
constexpr int filter_bits_a_key = 10;  // a false positive rate of about 1%
constexpr double memtable_filter_share = 0.03;
constexpr std::size_t memtable_bytes_max = 64 * 1024 * 1024;
constexpr int cache_shard_bits = 4;
// Hot states and rows are in the lanes' memory anyway, so data blocks must not displace indexes and filters.
constexpr double index_cache_share = 0.9;
constexpr int level_0_files_max = 4;  // each read probes the filters of all of them
// A flushed memtable is small, so the default shape of the levels would rewrite each state dozens of times.
constexpr double level_size_ratio = 5;
// A file is compacted early if it has a long run of deletions, which each scan would have to step over.
constexpr std::size_t deletion_window_keys = 16'384;
constexpr std::size_t deletion_window_deletions_max = 16'000;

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

// A restart replays what the memtables held, so they do not grow with a large cache.
std::size_t memtable_bytes(std::size_t cache_bytes) { return std::min(cache_bytes / 4, memtable_bytes_max); }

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
  database.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(deletion_window_keys, deletion_window_deletions_max));
  // A compaction holds the index and the filter of its output file in memory.
  database.target_file_size_base = std::min<std::uint64_t>(database.target_file_size_base, cache_bytes);
  database.target_file_size_multiplier = 2;  // so that the open files cover a large store
  database.level_compaction_dynamic_level_bytes = true;
  database.level0_file_num_compaction_trigger = level_0_files_max;
  database.max_bytes_for_level_base = level_0_files_max * memtable_bytes(cache_bytes);
  database.max_bytes_for_level_multiplier = level_size_ratio;
  database.env = env;
  database.create_if_missing = true;
  database.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  database.table_factory = RocksDisk::watch(database.table_factory);
  // Most reads miss the cache, and each then decompresses a block. LZ4 does that faster than the default.
  const std::vector<rocksdb::CompressionType> supported = rocksdb::GetSupportedCompressions();
  if (std::ranges::count(supported, rocksdb::kLZ4Compression) > 0)
    database.compression = rocksdb::kLZ4Compression;
  // A filter spares most reads the search of the memtables.
  database.memtable_whole_key_filtering = true;
  database.memtable_prefix_bloom_size_ratio = memtable_filter_share;
  database.write_buffer_size = memtable_bytes(cache_bytes);
  database.write_buffer_manager = std::make_shared<rocksdb::WriteBufferManager>(cache_bytes / 2, cache);
  database.max_total_wal_size = 8 * database.write_buffer_size;
  database.max_open_files = open_files_max;
  database.max_background_jobs = background_jobs;
  database.info_log = std::make_shared<NoLog>();
  database.stats_dump_period_sec = 0;
  database.stats_persist_period_sec = 0;
  return database;
}

}  // namespace shoal::journal
