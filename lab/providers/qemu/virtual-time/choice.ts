/** The clock of emulated machines: a virtual one, which only runs while a command waits for it, or the host's. */
export const timeKinds = ['virtual', 'real'] as const;
export type LabTime = (typeof timeKinds)[number];
