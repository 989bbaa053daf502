// raw_store DIRECTORY KEYS RECORDS STATE_BYTES: the floor of `state_cold` and of the `large_` rows. For each
// record, one thread gets the state of a random key from RocksDB, changes it, and puts it. The database has
// the state store's settings, and is first filled with all keys unless it exists. Prints records per second.

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <memory>
#include <random>
#include <string>

#include "journal/store/rocks_options.hpp"
#include "journal/store/rocks_state_store.hpp"

namespace {

constexpr std::size_t counter_bytes = 16;
constexpr std::size_t filled_at_once = 10'000;

void check(const rocksdb::Status& status) {
  if (status.ok()) return;
  std::fprintf(stderr, "raw_store: %s\n", status.ToString().c_str());
  std::exit(1);
}

std::string key_of(std::size_t number) { return "key-" + std::to_string(number); }

// A state is a counter of zeros, followed by bytes that cannot be compressed.
void fill(rocksdb::DB& database, std::size_t keys, std::string state) {
  std::mt19937_64 random(std::random_device{}());
  rocksdb::WriteBatch batch;
  for (std::size_t number = 1; number <= keys; ++number) {
    for (std::size_t at = counter_bytes; at + sizeof(std::uint64_t) <= state.size();
         at += sizeof(std::uint64_t)) {
      const std::uint64_t word = random();
      std::memcpy(&state[at], &word, sizeof(word));
    }
    check(batch.Put(key_of(number - 1), state));
    if (number % filled_at_once != 0 && number != keys) continue;
    check(database.Write({}, &batch));
    batch.Clear();
  }
}

}  // namespace

int main(int argument_count, char** arguments) {
  if (argument_count != 5) {
    std::fprintf(stderr, "usage: raw_store DIRECTORY KEYS RECORDS STATE_BYTES\n");
    return 2;
  }
  const std::size_t keys = std::stoull(arguments[2]);
  const std::size_t records = std::stoull(arguments[3]);
  const bool is_new = !std::filesystem::exists(arguments[1]);
  rocksdb::DB* opened = nullptr;
  check(rocksdb::DB::Open(
      shoal::journal::database_options(shoal::journal::StoreOptions().cache_bytes, rocksdb::Env::Default()),
      arguments[1], &opened));
  const std::unique_ptr<rocksdb::DB> database(opened);
  if (is_new) fill(*database, keys, std::string(std::stoull(arguments[4]), '\0'));
  std::mt19937_64 random(std::random_device{}());
  std::string state;
  const auto begin = std::chrono::steady_clock::now();
  for (std::size_t record = 0; record < records; ++record) {
    const std::string key = key_of(random() % keys);
    check(database->Get({}, key, &state));
    ++state.front();
    check(database->Put({}, key, state));
  }
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  std::printf("%.0f\n", static_cast<double>(records) / took.count());
  return 0;
}
