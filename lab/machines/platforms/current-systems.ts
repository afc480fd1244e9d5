import { debian12 } from './debian-12.ts';
import { debian13 } from './debian-13.ts';
import type { Platform } from './platform.ts';

/** Systems that the stacks run on. */
export const currentSystems: readonly Platform[] = [debian12, debian13];
