// A library for LD_PRELOAD that delays the reads and writes of a state store. The directory SHOAL_DISK_DELAYS
// may have the files `read` and `write`, each with a delay in milliseconds. A change also applies to the
// calls that are already waiting.

#undef _FORTIFY_SOURCE  // which would define `pread` inline

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>

namespace {

constexpr int step_ms = 10;

long delay_ms(const char* operation) {
  const char* directory = std::getenv("SHOAL_DISK_DELAYS");
  long delay = 0;
  if (directory != nullptr) std::ifstream(std::filesystem::path(directory) / operation) >> delay;
  return delay;
}

void delay(const char* operation, int descriptor) {
  std::error_code ignored;
  const auto file = std::filesystem::read_symlink("/proc/self/fd/" + std::to_string(descriptor), ignored);
  if (file.extension() != ".sst" || file.parent_path().filename() != "state-store") return;
  for (long waited_ms = 0; waited_ms < delay_ms(operation); waited_ms += step_ms) ::poll(nullptr, 0, step_ms);
}

}  // namespace

#pragma GCC visibility push(default)
extern "C" {

ssize_t pread(int descriptor, void* bytes, size_t size, off_t offset) {
  delay("read", descriptor);
  return ::syscall(SYS_pread64, descriptor, bytes, size, offset);
}

ssize_t pread64(int descriptor, void* bytes, size_t size, off64_t offset) {
  delay("read", descriptor);
  return ::syscall(SYS_pread64, descriptor, bytes, size, offset);
}

ssize_t write(int descriptor, const void* bytes, size_t size) {
  delay("write", descriptor);
  return ::syscall(SYS_write, descriptor, bytes, size);
}
}
#pragma GCC visibility pop
