import { shellQuote } from '../../util/programs/shell-quote.ts';

const units = '/etc/systemd/system';

/** A script that a guest runs at each boot, before it has a network or starts a service. */
export interface BootScript {
  path: string;
  /** Shell commands that install their input as the script, and make it survive a power cut. */
  install: string;
  remove: string;
}

/** @param verb the script's argument at a boot */
export function bootScript(name: string, verb: string): BootScript {
  const path = `/etc/${name}.sh`;
  const unit = `${name}.service`;
  const wanted = `${units}/sysinit.target.wants`;
  const lines = [
    ...['[Unit]', 'DefaultDependencies=no', 'Wants=network-pre.target'],
    'Before=network-pre.target sysinit.target',
    ...['[Service]', 'Type=oneshot', `ExecStart=/bin/sh ${path} ${verb}`],
  ];
  const install = `cat >${path}
    printf '%s\\n' ${lines.map(shellQuote).join(' ')} >${units}/${unit}
    mkdir -p ${wanted}
    ln -sf ../${unit} ${wanted}/${unit}
    sync ${path} ${units}/${unit} ${wanted} ${units} /etc`;
  return { path, install, remove: `rm -f ${path} ${units}/${unit} ${wanted}/${unit}` };
}
