/** The clock of emulated machines: a virtual one, which only runs while a command waits for it, or the host's. */
export const labTimes = ['virtual', 'real'] as const;
export type LabTime = (typeof labTimes)[number];
