import type { Dialect } from './machine.ts';
import { libvirt } from './libvirt.ts';
import type { VagrantProvider } from './request.ts';
import { virtualbox } from './virtualbox.ts';

export const dialects: Readonly<Record<VagrantProvider, Dialect>> = { virtualbox, libvirt };
