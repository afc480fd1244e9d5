import type { Option, Place, Unchecked } from '../source.ts';

/** A Pacemaker primitive, an entry in haresources, or a command in a keepalived script. */
export interface Resource {
  id: string;
  /** Such as ocf:heartbeat:IPaddr2, systemd:nfs-server, or heartbeat:drbddisk for haresources. */
  agent: string;
  /** The last component of `agent`, e.g. IPaddr2. */
  type: string;
  params: Option[];
  meta: Option[];
  operations: Option[][];
  /** The group and the clone that contain it, the innermost first. */
  parents: Parent[];
  at: Place;
  /** What the user's own script, agent or unit does at a start. Absent if it is not among the files. */
  ownScript?: {
    file: string;
    /** What it promotes and mounts, as resources of the agents that would do the same. */
    storage: Resource[];
    /** The units and init scripts that it starts. */
    services: Resource[];
    /** Where lab cannot tell what it promotes and mounts. */
    unchecked: Unchecked[];
  };
}

export interface Parent {
  id: string;
  kind: 'group' | 'clone' | 'promotable';
  meta: Option[];
  at: Place;
}

/** A line of haresources. */
export interface ResourceLine {
  node: string;
  resources: Resource[];
  at: Place;
}

/** Something that a script starts, under the name of the agent or unit that would do the same. */
export interface Started {
  type: string;
  params: Readonly<Record<string, string | undefined>>;
  at: Place;
}

/** Returns the resource that stands for what a script starts. */
export function scriptedResource({ type, params: named, at }: Started): Resource {
  const params = Object.entries(named).flatMap(([name, value]) =>
    value === undefined ? [] : { name, value, at },
  );
  const id = params[0]?.value ?? type;
  return { id, agent: `script:${type}`, type, params, meta: [], operations: [], parents: [], at };
}
