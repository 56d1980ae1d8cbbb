/* For LD_PRELOAD: adds DELAY_MICROS to every sync, as a network volume does. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <time.h>

static int delayed(const char *function, int file) {
  struct timespec delay = {DELAY_MICROS / 1000000, DELAY_MICROS % 1000000 * 1000L};
  int (*sync)(int) = (int (*)(int))dlsym(RTLD_NEXT, function);
  nanosleep(&delay, NULL);
  return sync(file);
}

int fsync(int file) { return delayed("fsync", file); }

int fdatasync(int file) { return delayed("fdatasync", file); }
