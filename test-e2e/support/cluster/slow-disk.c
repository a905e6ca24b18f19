/* Delays each sync of a process while the file SLOW_DISK_FILE exists, as a slow disk does. It contains the milliseconds. For LD_PRELOAD. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/uio.h>
#include <unistd.h>

static void wait_for_disk() {
  const char *path = getenv("SLOW_DISK_FILE");
  FILE *file = path == nullptr ? nullptr : fopen(path, "r");
  int milliseconds = 0;
  if (file == nullptr) return;
  if (fscanf(file, "%d", &milliseconds) == 1 && milliseconds > 0) usleep((useconds_t)milliseconds * 1000);
  fclose(file);
}

static int sync_with(const char *name, int descriptor) {
  int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
  wait_for_disk();
  return real(descriptor);
}

int fdatasync(int descriptor) { return sync_with("fdatasync", descriptor); }
int fsync(int descriptor) { return sync_with("fsync", descriptor); }

/* The journal syncs as part of its writes. */
static ssize_t write_chunks(int descriptor, const struct iovec *chunks, int count, off64_t position) {
  if (fcntl(descriptor, F_GETFL) & O_DSYNC) wait_for_disk();
  return pwritev64v2(descriptor, chunks, count, position, 0);
}

ssize_t pwritev(int descriptor, const struct iovec *chunks, int count, off_t position) {
  return write_chunks(descriptor, chunks, count, position);
}
ssize_t pwritev64(int descriptor, const struct iovec *chunks, int count, off64_t position) {
  return write_chunks(descriptor, chunks, count, position);
}
