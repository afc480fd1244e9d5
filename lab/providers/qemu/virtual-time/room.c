/*
 * QEMU keeps what a socket has no room for until its main loop turns. How much that is would depend on how fast the fabric reads, so
 * here the sender waits for room. The fabric reads while a guest runs.
 */
#define _GNU_SOURCE
#include "room.h"

#include <dlfcn.h>
#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

enum { MAX_PARTS = 16 };

static uint64_t messages;
uint64_t messages_sent(void) { return __atomic_load_n(&messages, __ATOMIC_SEQ_CST); }

/* Clients of QEMU, such as those of its monitor, have no name. */
static bool leads_to_fabric(int socket)
{
    struct sockaddr_un peer = { 0 };
    socklen_t size = sizeof peer;
    return getpeername(socket, (struct sockaddr *)&peer, &size) == 0 && peer.sun_family == AF_UNIX && peer.sun_path[0] != '\0';
}

__attribute__((visibility("default"))) ssize_t sendmsg(int socket, const struct msghdr *message, int flags)
{
    static ssize_t (*libc_sendmsg)(int, const struct msghdr *, int);
    if (!libc_sendmsg) libc_sendmsg = dlsym(RTLD_NEXT, "sendmsg");
    __atomic_add_fetch(&messages, 1, __ATOMIC_SEQ_CST);
    size_t size = 0;
    for (size_t i = 0; i < message->msg_iovlen; i++) size += message->msg_iov[i].iov_len;
    ssize_t sent = libc_sendmsg(socket, message, flags);
    bool is_full = sent < 0 ? errno == EAGAIN : (size_t)sent < size;
    if (!is_full || message->msg_iovlen > MAX_PARTS || !leads_to_fabric(socket)) return sent;

    struct iovec parts[MAX_PARTS];
    memcpy(parts, message->msg_iov, message->msg_iovlen * sizeof *parts);
    struct msghdr rest = { .msg_iov = parts, .msg_iovlen = message->msg_iovlen };
    for (size_t done = 0;;) {
        size_t now = sent > 0 ? sent : 0;
        done += now;
        if (done == size) return size;
        for (; now >= rest.msg_iov->iov_len; rest.msg_iov++, rest.msg_iovlen--) now -= rest.msg_iov->iov_len;
        rest.msg_iov->iov_base = (char *)rest.msg_iov->iov_base + now;
        rest.msg_iov->iov_len -= now;
        struct pollfd room = { .fd = socket, .events = POLLOUT };
        poll(&room, 1, -1);
        sent = libc_sendmsg(socket, &rest, flags);
        if (sent < 0 && errno != EAGAIN && errno != EINTR) return sent;
    }
}
