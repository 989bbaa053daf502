#pragma once
// The RocksDB settings of the state store.

#include <rocksdb/options.h>

#include <cstddef>

namespace shoal::journal {

// The block cache and the memtables share `cache_bytes`. `env` must outlive the database.
rocksdb::Options database_options(std::size_t cache_bytes, rocksdb::Env* env);

}  // namespace shoal::journal
