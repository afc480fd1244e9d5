/* Functions of QEMU that the gate calls. They are exported by builds with loadable modules, which distributions ship. */
#ifndef LAB_QEMU_H
#define LAB_QEMU_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

enum { CLOCK_HOST_MONOTONIC = 0, CLOCK_GUEST = 1 };

/* Attributes of a timer: what the guest cannot see, and, unused by QEMU, what belongs to the gate. */
enum { TIMER_EXTERNAL = 1, TIMER_OF_GATE = 2, ALL_TIMERS = -1 };

/* Room for a QEMUTimer, which has 48 bytes in QEMU 7.2. */
typedef struct {
    _Alignas(16) char bytes[256];
} timer_room;

void timer_init_full(void *timer, void *group, int clock, int scale, int attributes, void (*ring)(void *), void *context);
void timer_mod_ns(void *timer, int64_t expire_ns);
int64_t qemu_clock_get_ns(int clock);
int64_t qemu_clock_deadline_ns_all(int clock, int attributes);

void *qemu_get_cpu(int index);
bool all_cpu_threads_idle(void);
bool cpu_is_stopped(void *cpu);
void cpu_stop_current(void);
void process_queued_cpu_work(void *cpu);
void async_run_on_cpu(void *cpu, void (*work)(void *, void *), void *data);
void icount_start_warp_timer(void);

void *blk_aio_flush(void *disk, void (*tell_device)(void *request, int result), void *request);
int blk_co_flush(void *disk);
void *qemu_coroutine_create(void (*entry)(void *), void *context);
void qemu_coroutine_enter(void *coroutine);
void bdrv_drain_all(void);
void *qemu_get_aio_context(void);
bool aio_poll(void *context, bool blocking);
void qemu_notify_event(void);

bool runstate_is_running(void);
void qemu_register_reset(void (*reset)(void *), void *context);
void *qemu_add_vm_change_state_handler(void (*changed)(void *, bool, int), void *context);

void *qemu_find_netdev(const char *id);
ssize_t qemu_send_packet(void *client, const uint8_t *frame, int size);
void *qemu_chr_find(const char *id);
int qemu_chr_be_can_write(void *device);
void qemu_chr_be_write(void *device, const uint8_t *data, int size);

/* The lock that guards all devices has another name since QEMU 9. */
#define IF_PRESENT __attribute__((weak))
IF_PRESENT void qemu_mutex_lock_iothread_impl(const char *file, int line);
IF_PRESENT void qemu_mutex_unlock_iothread(void);
IF_PRESENT void bql_lock_impl(const char *file, int line);
IF_PRESENT void bql_unlock(void);
IF_PRESENT bool qemu_mutex_iothread_locked(void);
IF_PRESENT bool bql_locked(void);
IF_PRESENT void bql_update_status(bool locked);

IF_PRESENT int qemu_shutdown_requested_get(void);

static inline void lock_devices(void)
{
    if (bql_lock_impl) bql_lock_impl(__FILE__, __LINE__);
    else qemu_mutex_lock_iothread_impl(__FILE__, __LINE__);
}

static inline bool devices_are_locked(void)
{
    return bql_locked ? bql_locked() : qemu_mutex_iothread_locked();
}

static inline void unlock_devices(void)
{
    if (bql_unlock) bql_unlock();
    else qemu_mutex_unlock_iothread();
}

#endif
