/* Preloaded into a process. Each successful operation on a file below JOURNAL_PATH is appended to JOURNAL_FILE, in the order in which they
 * took effect: five lines (operation, path, second path, offset or size, length of the data), then the data of a write.
 *
 * JOURNAL_FAULTS, if set, names a file that the process may replace at any time. It holds a round number and a path prefix. In each round,
 * each kind of operation below that prefix fails once, and is recorded as "fail" with the operation in place of the second path. A kind is an
 * operation and a file name without its numbers and ids. A disk stays full for a while, so a failed write also fails if its thread repeats it
 * at once, as a buffered stream does when it is closed. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define KINDS_MAX 4096
#define KIND_BYTES 128
#define REPEATS_MAX 2

struct operation {
  const char *name, *path, *second;
  long number;
  const void *data;
  int error;
};

static pthread_mutex_t in_order = PTHREAD_MUTEX_INITIALIZER;
static char failed[KINDS_MAX][KIND_BYTES];
static int failures;

static int starts_with(const char *text, const char *prefix) {
  return prefix && !strncmp(text, prefix, strlen(prefix));
}

static void append(const struct operation *op, long length) {
  static int journal = -1;
  char head[2 * PATH_MAX + 100];
  if (journal < 0) journal = syscall(SYS_openat, AT_FDCWD, getenv("JOURNAL_FILE"), O_CREAT | O_APPEND | O_WRONLY | O_CLOEXEC, 0644);
  int size = snprintf(head, sizeof head, "%s\n%s\n%s\n%ld\n%ld\n", op->name, op->path, op->second ? op->second : "", op->number, length);
  syscall(SYS_write, journal, head, size);
  syscall(SYS_write, journal, op->data, length);
}

static int fails_now(const struct operation *op) {
  char control[PATH_MAX] = "", *prefix, *kind = failed[failures];
  int file = getenv("JOURNAL_FAULTS") ? syscall(SYS_openat, AT_FDCWD, getenv("JOURNAL_FAULTS"), O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return 0;
  syscall(SYS_read, file, control, sizeof control - 1);
  syscall(SYS_close, file);
  long round = strtol(control, &prefix, 10);
  if (!*prefix || !starts_with(op->path, prefix + 1) || failures == KINDS_MAX) return 0;
  int length = snprintf(kind, KIND_BYTES, "%ld %s ", round, op->name);
  for (const char *c = strrchr(op->path, '/'); *c && length < KIND_BYTES - 1; c++) {
    if (!strchr("0123456789abcdef", *c)) kind[length++] = *c;
  }
  kind[length] = 0;
  for (int i = 0; i < failures; i++) {
    if (!strcmp(failed[i], kind)) return 0;
  }
  failures++;
  return 1;
}

static int fails_again_or_now(const struct operation *op) {
  static __thread char full[PATH_MAX];
  static __thread int repeats;
  int writes = !strcmp(op->name, "write");
  if (writes && repeats > 0 && !strcmp(full, op->path)) return repeats--;
  int fails = fails_now(op);
  repeats = fails && writes ? REPEATS_MAX : 0;
  snprintf(full, sizeof full, "%s", op->path);
  return fails;
}

static long perform(struct operation op, long call, long a, long b, long c, long d) {
  if (!starts_with(op.path, getenv("JOURNAL_PATH"))) return syscall(call, a, b, c, d, 0L);
  pthread_mutex_lock(&in_order);
  long result = -1;
  int error = op.error;
  if (fails_again_or_now(&op)) {
    append(&(struct operation){"fail", op.path, op.name}, 0);
  } else {
    result = syscall(call, a, b, c, d, 0L);
    error = errno;
    if (result >= 0) append(&op, op.data ? result : 0);
  }
  pthread_mutex_unlock(&in_order);
  errno = error;
  return result;
}

/* Empty for a socket or a pipe. */
static const char *path_of(int fd, char path[PATH_MAX]) {
  struct stat about;
  char descriptor[64];
  long length = 0;
  if (!fstat(fd, &about) && (S_ISREG(about.st_mode) || S_ISDIR(about.st_mode))) {
    snprintf(descriptor, sizeof descriptor, "/proc/self/fd/%d", fd);
    length = readlink(descriptor, path, PATH_MAX - 1);
  }
  path[length < 0 ? 0 : length] = 0;
  return path;
}

int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  long mode = va_arg(rest, int);
  va_end(rest);
  struct operation op = {flags & O_TRUNC ? "overwrite" : "create", flags & (O_CREAT | O_TRUNC) ? path : "", .error = ENOSPC};
  return perform(op, SYS_openat, AT_FDCWD, (long)path, flags, mode);
}

ssize_t write(int fd, const void *data, size_t length) {
  char path[PATH_MAX];
  long offset = *path_of(fd, path) ? lseek(fd, 0, SEEK_CUR) : 0;
  return perform((struct operation){"write", path, 0, offset, data, ENOSPC}, SYS_write, fd, (long)data, length, 0);
}

ssize_t pwrite64(int fd, const void *data, size_t length, off64_t offset) {
  char path[PATH_MAX];
  return perform((struct operation){"write", path_of(fd, path), 0, offset, data, ENOSPC}, SYS_pwrite64, fd, (long)data, length, offset);
}

int ftruncate64(int fd, off64_t size) {
  char path[PATH_MAX];
  return perform((struct operation){"truncate", path_of(fd, path), 0, size, .error = EIO}, SYS_ftruncate, fd, size, 0, 0);
}

int fsync(int fd) {
  char path[PATH_MAX];
  return perform((struct operation){"sync", path_of(fd, path), .error = EIO}, SYS_fsync, fd, 0, 0, 0);
}

int fdatasync(int fd) { return fsync(fd); }

int rename(const char *path, const char *to) {
  return perform((struct operation){"rename", path, to, .error = EIO}, SYS_renameat, AT_FDCWD, (long)path, AT_FDCWD, (long)to);
}

int link(const char *path, const char *to) {
  return perform((struct operation){"link", path, to, .error = EIO}, SYS_linkat, AT_FDCWD, (long)path, AT_FDCWD, (long)to);
}

int mkdir(const char *path, mode_t mode) {
  return perform((struct operation){"mkdir", path, .error = ENOSPC}, SYS_mkdirat, AT_FDCWD, (long)path, mode, 0);
}

static int delete(const char *path, int flags) {
  return perform((struct operation){"delete", path, .error = EIO}, SYS_unlinkat, AT_FDCWD, (long)path, flags, 0);
}

int unlink(const char *path) { return delete(path, 0); }
int rmdir(const char *path) { return delete(path, AT_REMOVEDIR); }

int remove(const char *path) {
  struct stat about;
  return delete(path, !lstat(path, &about) && S_ISDIR(about.st_mode) ? AT_REMOVEDIR : 0);
}
