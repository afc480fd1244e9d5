/* Keeps QEMU's main thread from doing anything for the guest at a moment that the host's scheduler chose. */
#ifndef LAB_DOOR_H
#define LAB_DOOR_H

#include <stdbool.h>
#include <stdint.h>

/* Each is a bit. A QEMU that is built in another way may bypass one. */
enum wrapper { PPOLL = 1, COND_WAIT = 2, COND_TIMEDWAIT = 4, COND_SIGNAL = 8 };
uint8_t wrappers_that_acted(void);

/* Names the calling thread as the one that runs the guest. The others are called by it, with the lock of the devices held. */
void door_belongs_to_this_thread(void);
/* Lets the main thread work. */
void door_open(void);
/* Keeps it out. Returns false if it waits for the thread of the guest, which must go on first. */
bool door_close(void);
/* What it wants of the thread of the guest, for which it waits. The bell is a file that becomes readable then. */
enum door_wish { NO_WISH, SOME_WORK, A_PAUSE };
enum door_wish door_wish(void);
int door_bell(void);
/* Ends what the guest asked of its disks, and work that waits for its processor. It takes no time of the guest. */
void finish_requests(void);

#endif
