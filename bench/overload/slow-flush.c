// A library for LD_PRELOAD. While the file SWITCH exists, every flush takes DELAY_MS longer.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <time.h>
#include <unistd.h>

static int flush_late(const char *name, int descriptor) {
  if (access(SWITCH, F_OK) == 0) {
    struct timespec rest = {.tv_sec = DELAY_MS / 1000, .tv_nsec = DELAY_MS % 1000 * 1000000L};
    while (clock_nanosleep(CLOCK_MONOTONIC, 0, &rest, &rest) == EINTR) continue;
  }
  int (*flush)(int) = dlsym(RTLD_NEXT, name);
  return flush(descriptor);
}

int fsync(int descriptor) { return flush_late("fsync", descriptor); }
int fdatasync(int descriptor) { return flush_late("fdatasync", descriptor); }
