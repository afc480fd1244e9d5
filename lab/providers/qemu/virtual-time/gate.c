/*
 * Holds the clock of an emulated machine for the fabric, which schedules the time of a lab.
 *
 * QEMU loads it as a plugin: -plugin file=gate.so,socket=PATH,nic=ID,...,channel=ID,... A timer of the guest's clock, the gate, is always
 * set to the end of the time that the fabric has granted. With -icount the thread of the guest runs it, so the guest stands still
 * until the fabric has answered the report. The answer brings what reaches the guest meanwhile, each piece with its time.
 *
 * gate.ts describes the instructions (struct order) and has the other end of this protocol. All numbers are little endian.
 */
#define _GNU_SOURCE
#include "main-loop.h"
#include "flush.h"
#include "qemu.h"
#include "room.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define EXPORT __attribute__((visibility("default")))
EXPORT int qemu_plugin_version = 1;
/* The hash of the sources. */
EXPORT const char gate_sources[] = SOURCES;

/* QEMU accepts a range of versions that moves on; nothing of this interface is used. */
__attribute__((constructor)) static void choose_version(void)
{
    const char *version = getenv("LAB_GATE_PLUGIN_VERSION");
    if (version) qemu_plugin_version = atoi(version);
}

enum { RUN, SERVE, REPORT };
enum { PAUSED, AT_GATE, RESUMING /* and not yet at its gate */ };

struct report {
    int64_t now_ns;
    int64_t next_ns; /* until something happens in an idle guest, -1 for never */
    uint32_t answers; /* number of an instruction, or 0 from a guest that came to its gate by itself */
    uint8_t state;
    uint8_t is_idle;
    uint8_t wrappers;
    uint8_t solo_rounds; /* how many of the granted solo rounds it has begun */
};
struct order {
    int64_t until_ns;
    uint32_t number;
    uint16_t deliveries;
    uint8_t what;
    uint8_t solo_rounds; /* may follow this round without a report, each as long as it */
};
struct delivery {
    int64_t due_ns;
    uint32_t port;
    uint32_t size;
};

struct parcel {
    struct parcel *next;
    struct delivery delivery;
    uint8_t bytes[];
};

enum { MAX_PORTS = 16, MAX_BYTES = 66 * 1024, MAX_CABLE_BYTES = 4096, MAX_CHANNEL_BYTES = 64 * 1024 * 1024, RETRY_NS = 1000 * 1000 };

/* A NIC or serial channel of the guest. Data waits while its channel is full, without blocking the other ports. */
struct port {
    const char *id;
    bool is_nic;
    uint32_t max_waiting_bytes; /* more is lost: nobody in the guest reads */
    struct parcel *first, **end;
    uint32_t taken; /* bytes of the first parcel */
    uint32_t waiting_bytes;
};
static struct port ports[MAX_PORTS];
static unsigned port_count;
static int fabric = -1;
static uint32_t answered; /* number of the instruction that the next report answers */

/* Rounds in which no other machine has anything to do. */
static struct {
    int64_t until_ns, round_ns;
    uint8_t granted, begun;
    uint64_t sent_before;
} solo;

static timer_room gate_timer, brake_timer, delivery_timer;

static void lost(void)
{
    fprintf(stderr, "gate: the fabric has ended, and so does this machine\n");
    _exit(0);
}

/* A paused machine does not come to its gate, and would outlive the fabric. */
static void *watch_fabric(void *nothing)
{
    struct pollfd end = { .fd = fabric, .events = POLLRDHUP };
    while (poll(&end, 1, -1) < 0) continue;
    lost();
    return nothing;
}

static bool start_watch(void)
{
    /* Signals are for QEMU's own threads. */
    sigset_t all, before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    pthread_t thread;
    int error = pthread_create(&thread, NULL, watch_fabric, NULL);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return error == 0;
}

static void send_all(const void *data, size_t size)
{
    for (const char *at = data; size > 0;) {
        ssize_t sent = send(fabric, at, size, MSG_NOSIGNAL);
        if (sent < 0 && errno == EINTR) continue;
        if (sent <= 0) lost();
        at += sent;
        size -= sent;
    }
}

static void receive_all(void *data, size_t size)
{
    for (char *at = data; size > 0;) {
        ssize_t got = recv(fabric, at, size, 0);
        if (got < 0 && errno == EINTR) continue;
        if (got <= 0) lost();
        at += got;
        size -= got;
    }
}

/* Returns whether the guest took all of it. One without room for a frame loses it, as with any network card. */
static bool deliver(struct port *port)
{
    struct parcel *parcel = port->first;
    if (port->is_nic) {
        void *client = qemu_find_netdev(port->id);
        if (client) qemu_send_packet(client, parcel->bytes, parcel->delivery.size);
        return true;
    }
    void *device = qemu_chr_find(port->id);
    if (!device) return true;
    int left = parcel->delivery.size - port->taken;
    int room = qemu_chr_be_can_write(device);
    int now = room < left ? room : left;
    if (now > 0) {
        qemu_chr_be_write(device, parcel->bytes + port->taken, now);
        port->taken += now;
    }
    return port->taken == parcel->delivery.size;
}

static struct port *next_port(void)
{
    struct port *next = NULL;
    for (struct port *port = ports; port < ports + port_count; port++)
        if (port->first && (!next || port->first->delivery.due_ns < next->first->delivery.due_ns)) next = port;
    return next;
}

static void set_delivery_timer(int64_t earliest)
{
    struct port *next = next_port();
    if (!next) return;
    int64_t due = next->first->delivery.due_ns;
    timer_mod_ns(&delivery_timer, due > earliest ? due : earliest);
}

static void deliver_due(void *context)
{
    (void)context;
    int64_t now = qemu_clock_get_ns(CLOCK_GUEST);
    for (struct port *port = next_port(); port && port->first->delivery.due_ns <= now; port = next_port()) {
        struct parcel *parcel = port->first;
        if (!deliver(port)) {
            parcel->delivery.due_ns = now + RETRY_NS;
            continue;
        }
        port->first = parcel->next;
        if (!port->first) port->end = &port->first;
        port->taken = 0;
        port->waiting_bytes -= parcel->delivery.size;
        free(parcel);
    }
    set_delivery_timer(now + 1);
}

static void receive_deliveries(uint32_t count)
{
    while (count-- > 0) {
        struct delivery delivery;
        receive_all(&delivery, sizeof delivery);
        if (delivery.port >= port_count || delivery.size > MAX_BYTES) {
            fprintf(stderr, "gate: port %u, %u bytes: not a delivery\n", delivery.port, delivery.size);
            _exit(1);
        }
        struct parcel *parcel = malloc(sizeof *parcel + delivery.size);
        if (!parcel) _exit(1);
        *parcel = (struct parcel){ .delivery = delivery };
        receive_all(parcel->bytes, delivery.size);
        struct port *port = &ports[delivery.port];
        if (port->waiting_bytes + delivery.size > port->max_waiting_bytes) {
            free(parcel);
            continue;
        }
        port->waiting_bytes += delivery.size;
        *port->end = parcel;
        port->end = &parcel->next;
    }
}

/* Returns when waiting data can be delivered. Only channels with room count, because an idle guest makes no room. */
static int64_t next_retry(void)
{
    int64_t next = INT64_MAX;
    for (struct port *port = ports; port < ports + port_count; port++) {
        void *device = port->first && !port->is_nic ? qemu_chr_find(port->id) : NULL;
        if (device && qemu_chr_be_can_write(device) > 0 && port->first->delivery.due_ns < next) next = port->first->delivery.due_ns;
    }
    return next;
}

static void report(int64_t now, uint32_t answers, uint8_t state)
{
    int64_t timer = qemu_clock_deadline_ns_all(CLOCK_GUEST, ~(TIMER_EXTERNAL | TIMER_OF_GATE));
    int64_t retry = next_retry();
    int64_t until_retry = retry > now ? retry - now : 0;
    if (retry < INT64_MAX && (timer < 0 || until_retry < timer)) timer = until_retry;
    struct report report = {
        .now_ns = now,
        .next_ns = timer,
        .answers = answers,
        .state = state,
        .is_idle = all_cpu_threads_idle(),
        .wrappers = wrappers_that_acted(),
        .solo_rounds = solo.begun,
    };
    solo.granted = solo.begun = 0;
    send_all(&report, sizeof report);
}

/* The main thread wants the thread of the guest to leave the gate. */
static void leave(void)
{
    if (main_loop_request() == A_PAUSE) cpu_stop_current(); /* before another instruction */
}

/* Returns false if it has to leave. */
static bool serve(void)
{
    struct pollfd both[] = { { .fd = fabric, .events = POLLIN }, { .fd = request_fd(), .events = POLLIN } };
    resume_main_loop();
    unlock_devices();
    do {
        poll(both, 2, -1);
    } while (!both[0].revents && !main_loop_request());
    lock_devices();
    return both[0].revents != 0;
}

/* An idle clock jumps to the next timer, and this one is due now. */
static void brake(void *context) { (void)context; }

static void begin_round(int64_t now, int64_t until_ns)
{
    solo.until_ns = until_ns;
    set_delivery_timer(now);
    timer_mod_ns(&gate_timer, until_ns > now ? until_ns : now + 1);
    qemu_notify_event(); /* the clock of an idle guest jumps when the main loop turns */
}

/* Returns true if the fabric would only answer a report with the next round. */
static bool continues_solo(int64_t now)
{
    /* A count of 0 may mean that this QEMU sends in another way. */
    bool is_silent = solo.sent_before > 0 && messages_sent() == solo.sent_before;
    return solo.begun < solo.granted && now == solo.until_ns && is_silent && !all_cpu_threads_idle();
}

static void gate(void *context)
{
    (void)context;
    if (!runstate_is_running()) return; /* the clock of a paused machine may still ring, if another thread needs its processor */
    int64_t now = qemu_clock_get_ns(CLOCK_GUEST);
    timer_mod_ns(&gate_timer, now + 1);
    register_guest_thread();
    if (qemu_shutdown_requested_get && qemu_shutdown_requested_get()) {
        /* A guest that has switched itself off spins until the main thread stops the machine. This lets that thread in. */
        cpu_stop_current();
        return;
    }
    struct order order;
    for (bool served = false;;) {
        if (!served) {
            if (!suspend_main_loop()) {
                leave();
                return;
            }
            timer_mod_ns(&brake_timer, now);
            finish_requests();
            if (continues_solo(now)) {
                solo.begun++;
                begin_round(now, now + solo.round_ns);
                return;
            }
            report(now, answered, AT_GATE);
        }
        receive_all(&order, sizeof order);
        answered = order.number;
        served = order.what == SERVE;
        if (order.what == RUN) break;
        if (order.what == SERVE && !serve()) {
            answered = 0;
            leave();
            return;
        }
    }
    receive_deliveries(order.deliveries);
    solo.granted = order.solo_rounds;
    solo.round_ns = order.until_ns - now;
    solo.sent_before = messages_sent();
    begin_round(now, order.until_ns);
}

static void on_state_change(void *context, bool runs, int state)
{
    (void)context, (void)state;
    if (!runs) end_flushes();
    report(qemu_clock_get_ns(CLOCK_GUEST), 0, runs ? RESUMING : PAUSED);
    answered = 0;
    if (runs) timer_mod_ns(&gate_timer, 0); /* before anything else that the guest does */
}

static int refuse(const char *what, const char *why)
{
    fprintf(stderr, "gate: %s: %s\n", what, why);
    return -1;
}

EXPORT int qemu_plugin_install(uint64_t id, const void *info, int argc, char **argv)
{
    (void)id, (void)info;
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    for (int i = 0; i < argc; i++) {
        char *value = strchr(argv[i], '=');
        if (!value) return refuse(argv[i], "has no value");
        *value++ = '\0';
        if (strcmp(argv[i], "socket") == 0) {
            if (strlen(value) >= sizeof address.sun_path) return refuse(value, "is too long for a socket");
            strcpy(address.sun_path, value);
        } else if (strcmp(argv[i], "flush-ns") == 0) {
            if (!flushes_take(atoll(value))) return refuse("cannot change how QEMU flushes", strerror(errno));
        } else {
            bool is_nic = strcmp(argv[i], "nic") == 0, is_cable = strcmp(argv[i], "cable") == 0;
            if (!is_nic && !is_cable && strcmp(argv[i], "channel") != 0) return refuse(argv[i], "is unknown");
            if (port_count == MAX_PORTS) return refuse(value, "is one port too many");
            struct port *port = &ports[port_count++];
            *port = (struct port){ .id = strdup(value), .is_nic = is_nic, .end = &port->first };
            port->max_waiting_bytes = is_cable ? MAX_CABLE_BYTES : MAX_CHANNEL_BYTES;
        }
    }
    fabric = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fabric < 0 || connect(fabric, (struct sockaddr *)&address, sizeof address) != 0)
        return refuse(address.sun_path, strerror(errno));
    if (!start_watch()) return refuse("cannot watch the fabric", "no thread");
    timer_init_full(&gate_timer, NULL, CLOCK_GUEST, 1, TIMER_OF_GATE, gate, NULL);
    timer_init_full(&brake_timer, NULL, CLOCK_GUEST, 1, TIMER_OF_GATE, brake, NULL);
    timer_init_full(&delivery_timer, NULL, CLOCK_GUEST, 1, TIMER_OF_GATE, deliver_due, NULL);
    qemu_add_vm_change_state_handler(on_state_change, NULL);
    timer_mod_ns(&gate_timer, 0); /* the first thing that happens when the machine runs, also after its state was loaded */
    return 0;
}
