/* Hides time from a process's monotonic clock, as a hypervisor's pause does. The file HIDDEN_SECONDS holds how much, as
   one native 64-bit number. Change it only while the process is stopped. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

static volatile int64_t *hidden_s;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static long (*real_syscall)(long, ...);

__attribute__((constructor)) static void initialize(void) {
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    real_syscall = dlsym(RTLD_NEXT, "syscall");
    int file = open(getenv("HIDDEN_SECONDS"), O_RDONLY | O_CLOEXEC);
    hidden_s = mmap(NULL, sizeof *hidden_s, PROT_READ, MAP_SHARED, file, 0);
    if (hidden_s == MAP_FAILED) abort();
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (clock != CLOCK_MONOTONIC) return real_clock_gettime(clock, time);

    /* The process may be stopped between the two readings. */
    int64_t seconds;
    do {
        seconds = *hidden_s;
        real_clock_gettime(clock, time);
    } while (seconds != *hidden_s);
    time->tv_sec -= seconds;
    return 0;
}

/* Rust's threads wait until a time on the monotonic clock, and the kernel has the real one. */
long syscall(long number, long address, long operation, long value, long timeout, long address2, long value3) {
    struct timespec deadline;
    if (number == SYS_futex && ((int)operation & ~FUTEX_PRIVATE_FLAG) == FUTEX_WAIT_BITSET && timeout) {
        deadline = *(struct timespec *)timeout;
        deadline.tv_sec += *hidden_s;
        timeout = (long)&deadline;
    }
    return real_syscall(number, address, operation, value, timeout, address2, value3);
}
