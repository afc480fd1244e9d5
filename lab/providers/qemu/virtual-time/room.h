#ifndef LAB_ROOM_H
#define LAB_ROOM_H

#include <stdint.h>

/* How often QEMU has written to a socket: a frame, characters of a serial port, or an event of its monitor. */
uint64_t messages_sent(void);

#endif
