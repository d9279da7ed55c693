// Preloaded into a node and its workers, to slow down the file system of the file that WEIR_TEST_DISK names. That file holds one int32:
// the milliseconds that each sync takes, or -1 while syncs and writes hang.
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { kHung = -1, kStepMs = 20 };

static const volatile int32_t* delay_ms;
static dev_t device;

__attribute__((constructor)) static void map_control_file(void) {
  const char* path = getenv("WEIR_TEST_DISK");
  const int file = path ? open(path, O_RDONLY) : -1;
  struct stat status;
  if (file < 0 || fstat(file, &status) != 0) return;
  device = status.st_dev;
  delay_ms = mmap(NULL, sizeof *delay_ms, PROT_READ, MAP_SHARED, file, 0);
  close(file);
}

static int is_affected(int file) {
  struct stat status;
  return delay_ms && *delay_ms != 0 && fstat(file, &status) == 0 && status.st_dev == device;
}

static void delay_sync(int file) {
  for (int waited = 0; is_affected(file) && (*delay_ms == kHung || waited < *delay_ms); waited += kStepMs) usleep(kStepMs * 1000);
}

static void delay_write(int file) {
  while (is_affected(file) && *delay_ms == kHung) usleep(kStepMs * 1000);
}

int fsync(int file) {
  delay_sync(file);
  return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  delay_sync(file);
  return syscall(SYS_fdatasync, file);
}

ssize_t write(int file, const void* bytes, size_t size) {
  delay_write(file);
  return syscall(SYS_write, file, bytes, size);
}

ssize_t pwrite(int file, const void* bytes, size_t size, off_t offset) {
  delay_write(file);
  return syscall(SYS_pwrite64, file, bytes, size, offset);
}
