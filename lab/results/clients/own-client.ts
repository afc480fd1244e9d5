// In a measurement of a real cluster, the user's own command is one of the clients, beside the built-in
// writer of the same machine.

export const ownClientWorkload = 'own-client';

const suffix = ' (your client)';

export const ownClientName = (machine: string): string => machine + suffix;

export const isOwnClient = (name: string): boolean => name.endsWith(suffix);

/** Returns the machine on which a client runs. */
export const machineOf = (name: string): string => (isOwnClient(name) ? name.slice(0, -suffix.length) : name);
