/* A library for LD_PRELOAD that sets the wall clock 50 years ahead. */

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* now) {
  const long result = syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && clock == CLOCK_REALTIME) now->tv_sec += 50L * 365 * 24 * 60 * 60;
  return (int)result;
}
