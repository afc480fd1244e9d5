/*
 * QEMU's main thread ends disk requests, moves frames and lets the clock of an idle guest jump, whenever the host lets it run. That
 * makes two equal runs differ. Loaded with LD_PRELOAD, this file wraps the calls in which QEMU's threads wait: the main thread stays
 * outside while the guest runs, and the thread of the guest does its work at moments that depend only on the guest.
 *
 * Without LD_PRELOAD every function here does nothing or little, and runs are equal to about a millisecond.
 */
#define _GNU_SOURCE
#include "main-loop.h"
#include "qemu.h"

#include <dlfcn.h>
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define WRAPPER __attribute__((visibility("default")))

static int (*libc_ppoll)(struct pollfd *, nfds_t, const struct timespec *, const sigset_t *);
static int (*libc_wait)(pthread_cond_t *, pthread_mutex_t *);
static int (*libc_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
static int (*libc_signal)(pthread_cond_t *);
static long (*libc_syscall)(long, ...);
static bool wraps;
static pthread_t main_thread; /* stays the same when QEMU forks to become a daemon */

static void *of_libc(const char *name)
{
    /* x86-64 has an older version of these functions, for another layout of their data. */
    void *found = dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2");
    return found ? found : dlsym(RTLD_NEXT, name);
}

__attribute__((constructor)) static void find_libc(void)
{
    main_thread = pthread_self();
    libc_ppoll = dlsym(RTLD_NEXT, "ppoll");
    libc_wait = of_libc("pthread_cond_wait");
    libc_timedwait = of_libc("pthread_cond_timedwait");
    libc_signal = of_libc("pthread_cond_signal");
    const char *preloaded = getenv("LD_PRELOAD");
    wraps = preloaded && strstr(preloaded, "gate");
    /* Programs that QEMU starts must not inherit it. A shell that starts QEMU does not export QEMU's functions. */
    if (dlsym(RTLD_DEFAULT, "qemu_clock_get_ns")) unsetenv("LD_PRELOAD");
}

static pthread_mutex_t state_lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t state_changed = PTHREAD_COND_INITIALIZER;
static bool is_open = true, main_is_inside = true;
static enum request request;
static int wake_fd = -1;
static pthread_t guest_thread;
static bool guest_thread_known;

static uint8_t acted;
static void note(enum wrapper wrapper) { __atomic_or_fetch(&acted, wrapper, __ATOMIC_RELAXED); }
uint8_t wrappers_that_acted(void) { return __atomic_load_n(&acted, __ATOMIC_RELAXED); }

static bool is_main_thread(void) { return pthread_equal(pthread_self(), main_thread); }
static bool is_guest_thread(void) { return guest_thread_known && pthread_equal(pthread_self(), guest_thread); }

/* Rings at once when a disk has served a guest that has not halted. */
static timer_room served_timer;
static void on_served(void *context)
{
    (void)context;
    finish_requests();
}

void register_guest_thread(void)
{
    if (guest_thread_known) return;
    timer_init_full(&served_timer, NULL, CLOCK_GUEST, 1, TIMER_OF_GATE, on_served, NULL);
    wake_fd = eventfd(0, EFD_CLOEXEC);
    guest_thread = pthread_self();
    guest_thread_known = true;
}

void resume_main_loop(void)
{
    if (!wraps) return;
    pthread_mutex_lock(&state_lock);
    is_open = true;
    pthread_cond_broadcast(&state_changed);
    pthread_mutex_unlock(&state_lock);
}

bool suspend_main_loop(void)
{
    if (!wraps) return true;
    /* On its way out the main thread may need the devices. */
    unlock_devices();
    pthread_mutex_lock(&state_lock);
    is_open = false;
    qemu_notify_event();
    while (main_is_inside && !request) libc_wait(&state_changed, &state_lock);
    if (request) is_open = true;
    bool closed = !is_open;
    pthread_mutex_unlock(&state_lock);
    lock_devices();
    return closed;
}

enum request main_loop_request(void) { return __atomic_load_n(&request, __ATOMIC_SEQ_CST); }
int request_fd(void) { return wake_fd; }

static void set_request(enum request what)
{
    uint64_t one = 1;
    pthread_mutex_lock(&state_lock);
    request = what;
    pthread_cond_broadcast(&state_changed);
    if ((what ? write(wake_fd, &one, sizeof one) : read(wake_fd, &one, sizeof one)) < 0) abort();
    pthread_mutex_unlock(&state_lock);
}

/* A machine is paused, and reset, by stopping its clock first. The main thread waits here until no timer of that clock is at work, and
 * the one of the gate needs the lock of the devices to end. */
WRAPPER long syscall(long number, ...)
{
    va_list list;
    va_start(list, number);
    long a[6];
    for (int i = 0; i < 6; i++) a[i] = va_arg(list, long);
    va_end(list);
    if (!libc_syscall) libc_syscall = dlsym(RTLD_NEXT, "syscall"); /* other libraries begin before this one */
    bool waits = number == SYS_futex && (a[1] & FUTEX_CMD_MASK) == FUTEX_WAIT;
    if (!wraps || !waits || !guest_thread_known || !is_main_thread())
        return libc_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    bool has_lock = devices_are_locked();
    set_request(A_PAUSE);
    if (has_lock) unlock_devices();
    long result = libc_syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
    int error = errno;
    if (has_lock) lock_devices();
    set_request(NO_REQUEST);
    errno = error;
    return result;
}

static bool only_external_timer_is_due(void)
{
    if (qemu_clock_deadline_ns_all(CLOCK_GUEST, ALL_TIMERS) != 0) return false;
    return qemu_clock_deadline_ns_all(CLOCK_GUEST, ~TIMER_EXTERNAL) != 0;
}

/* Some timers are the main thread's own, and the guest does not run while one of them is due: timers of the host's clock, and those of
 * the guest's clock that the guest cannot see, such as the one that tidies the cache of a qcow2 disk. */
static bool has_own_timer_due(void)
{
    if (qemu_clock_deadline_ns_all(CLOCK_HOST_MONOTONIC, ALL_TIMERS) == 0) return true;
    if (!only_external_timer_is_due()) return false;
    if (devices_are_locked()) return true;
    /* A timer of the guest that rang between the two looks gives the same answer. None rings while this thread has the devices. */
    pthread_mutex_unlock(&state_lock);
    lock_devices();
    bool is_due = only_external_timer_is_due();
    unlock_devices();
    pthread_mutex_lock(&state_lock);
    return is_due || is_open;
}

/* The main thread waits for work here. */
WRAPPER int ppoll(struct pollfd *fds, nfds_t count, const struct timespec *timeout, const sigset_t *mask)
{
    if (!wraps || !is_main_thread()) return libc_ppoll(fds, count, timeout, mask);
    note(PPOLL);
    pthread_mutex_lock(&state_lock);
    main_is_inside = false;
    pthread_cond_broadcast(&state_changed);
    pthread_mutex_unlock(&state_lock);

    int result = libc_ppoll(fds, count, timeout, mask);

    pthread_mutex_lock(&state_lock);
    while (!is_open && !has_own_timer_due()) {
        struct timespec soon;
        clock_gettime(CLOCK_MONOTONIC, &soon); /* somebody may set the other one back */
        soon.tv_nsec += 40 * 1000 * 1000; /* such timers are rare, and each look costs a switch of threads */
        if (soon.tv_nsec >= 1000 * 1000 * 1000) {
            soon.tv_sec++;
            soon.tv_nsec -= 1000 * 1000 * 1000;
        }
        pthread_cond_clockwait(&state_changed, &state_lock, CLOCK_MONOTONIC, &soon);
    }
    main_is_inside = true;
    pthread_mutex_unlock(&state_lock);
    return result;
}

static bool finishes;

void finish_requests(void)
{
    finishes = true;
    bdrv_drain_all();
    while (aio_poll(qemu_get_aio_context(), false)) continue;
    finishes = false;
    process_queued_cpu_work(qemu_get_cpu(0));
}

static void nothing(void *cpu, void *data) { (void)cpu, (void)data; }

/* The thread of the guest waits here when the guest has halted. QEMU checks after each return whether there is still nothing to do. */
WRAPPER int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex)
{
    static bool working;
    if (wraps && is_main_thread() && guest_thread_known) {
        set_request(SOME_WORK);
        int result = libc_wait(condition, mutex);
        set_request(NO_REQUEST);
        return result;
    }
    if (!wraps || !is_guest_thread() || working) return libc_wait(condition, mutex);
    void *cpu = qemu_get_cpu(0);
    if (!runstate_is_running() || cpu_is_stopped(cpu)) {
        /* A pause or a reset is the main thread's work. */
        resume_main_loop();
        return libc_wait(condition, mutex);
    }
    note(COND_WAIT);
    working = true;
    /* It holds the lock of the devices. Newer versions of QEMU note that it does not, because it waits. */
    bool is_noted = devices_are_locked();
    if (!is_noted) bql_update_status(true);
    finish_requests();
    if (all_cpu_threads_idle()) {
        icount_start_warp_timer(); /* the clock jumps to the next timer */
        async_run_on_cpu(cpu, nothing, NULL); /* makes QEMU look at its timers */
    }
    if (!is_noted) bql_update_status(false);
    working = false;
    return 0;
}

/*
 * A thread serves disk requests. Whoever hands one in waits here until it is done, so that requests end in order, however long the disk
 * of the host takes. That thread is the only other one that waits with a time limit.
 */
static pthread_cond_t *volatile work_for_server;
static unsigned idle_servers, served;

WRAPPER int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until)
{
    if (!wraps || is_main_thread() || is_guest_thread()) return libc_timedwait(condition, mutex, until);
    note(COND_TIMEDWAIT);
    work_for_server = condition;
    __atomic_add_fetch(&served, 1, __ATOMIC_SEQ_CST);
    __atomic_add_fetch(&idle_servers, 1, __ATOMIC_SEQ_CST);
    int result = libc_wait(condition, mutex); /* only a request wakes it, never the clock of the host */
    __atomic_sub_fetch(&idle_servers, 1, __ATOMIC_SEQ_CST);
    return result;
}

WRAPPER int pthread_cond_signal(pthread_cond_t *condition)
{
    bool is_request = wraps && condition == work_for_server && (is_main_thread() || is_guest_thread());
    bool is_awaited = is_request && __atomic_load_n(&idle_servers, __ATOMIC_SEQ_CST) > 0;
    if (is_request) note(COND_SIGNAL);
    unsigned before = __atomic_load_n(&served, __ATOMIC_SEQ_CST);
    int result = libc_signal(condition);
    for (int tries = 0; is_awaited && __atomic_load_n(&served, __ATOMIC_SEQ_CST) == before; tries++)
        if (tries < 1000) sched_yield();
        else usleep(50);
    if (is_request && is_guest_thread() && !finishes) timer_mod_ns(&served_timer, 0);
    return result;
}
