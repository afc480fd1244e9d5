/** Name of the virtio-serial port on which a guest's command server receives commands. */
export const commandPort = 'lab.commands';
