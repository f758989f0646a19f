/* Makes a process that binds the port MOVE_FROM listen on MOVE_TO, as behind a firewall that forwards the port. */
#define _GNU_SOURCE
#include <netinet/in.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int moved_bind(int socket, const struct sockaddr_in *address, socklen_t length) __asm__("bind");

int moved_bind(int socket, const struct sockaddr_in *address, socklen_t length) {
    struct sockaddr_in moved;
    if (address->sin_family == AF_INET && ntohs(address->sin_port) == atoi(getenv("MOVE_FROM"))) {
        moved = *address;
        moved.sin_port = htons(atoi(getenv("MOVE_TO")));
        address = &moved;
    }
    return syscall(SYS_bind, socket, address, length);
}
