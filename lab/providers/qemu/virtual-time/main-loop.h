/* Keeps QEMU's main thread from doing anything for the guest at a moment that the host's scheduler chose. */
#ifndef LAB_MAIN_LOOP_H
#define LAB_MAIN_LOOP_H

#include <stdbool.h>
#include <stdint.h>

/* Each is a bit. A QEMU that is built in another way may bypass one. */
enum wrapper { PPOLL = 1, COND_WAIT = 2, COND_TIMEDWAIT = 4, COND_SIGNAL = 8 };
uint8_t wrappers_that_acted(void);

/* Names the calling thread as the one that runs the guest. The others are called by it, with the lock of the devices held. */
void register_guest_thread(void);
/* Lets the main thread work. */
void resume_main_loop(void);
/* Keeps it out. Returns false if it waits for the thread of the guest, which must go on first. */
bool suspend_main_loop(void);
/* What it wants of the thread of the guest, for which it waits. The file descriptor becomes readable then. */
enum request { NO_REQUEST, SOME_WORK, A_PAUSE };
enum request main_loop_request(void);
int request_fd(void);
/* Ends what the guest asked of its disks, and work that waits for its processor. It takes no time of the guest. */
void finish_requests(void);

#endif
