/* Makes each sync hang while the file HUNG_IF exists, and take a second while SLOW_IF does. */
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void wait_for_disk(void) {
    while (access(getenv("HUNG_IF"), F_OK) == 0) {
        usleep(50000);
    }
    if (access(getenv("SLOW_IF"), F_OK) == 0) {
        sleep(1);
    }
}

int fdatasync(int file) {
    wait_for_disk();
    return syscall(SYS_fdatasync, file);
}

int fsync(int file) {
    wait_for_disk();
    return syscall(SYS_fsync, file);
}
