import type { Files } from '../../own-clusters/files.ts';

export const address = '192.0.2.50';

export const block = (header: string, ...lines: string[]): string => `${header} {\n${lines.join('\n')}\n}`;

export const check = (weight: number, name = 'web', command = '/usr/bin/pgrep nginx'): string =>
  block(`vrrp_script ${name}`, `script "${command}"`, `weight ${weight}`);

export const tracks = (...names: string[]): string => block('track_script', ...names);

export const unicast = (source: string, ...peers: string[]): string =>
  `unicast_src_ip ${source}\n${block('unicast_peer', ...peers)}`;

/** `more` may override any setting. */
export const front = (priority: number, ...more: string[]): string =>
  block(
    'vrrp_instance FRONT',
    'interface eth0',
    'virtual_router_id 7',
    `priority ${priority}`,
    block('virtual_ipaddress', `${address}/24`),
    ...more,
  );

export const back = (priority: number, ...more: string[]): string =>
  block(
    'vrrp_instance BACK',
    'interface eth1',
    'virtual_router_id 8',
    `priority ${priority}`,
    block('virtual_ipaddress', '198.51.100.50/24'),
    ...more,
  );

export const syncGroup = (...more: string[]): string =>
  block('vrrp_sync_group BOTH', block('group', 'FRONT', 'BACK'), ...more);

export const conf = (...blocks: string[]): string => `${blocks.join('\n')}\n`;

/** Returns a folder for each of the servers ash, yew and elm. */
export function servers(...texts: string[]): Files {
  const names = ['ash', 'yew', 'elm'];
  return Object.fromEntries(texts.map((text, n) => [`${names[n] ?? ''}/keepalived.conf`, text]));
}

/** Returns the files of ash, with the priority 110, and yew, with 100. */
export const pair = (textFor: (priority: number) => string): Files => servers(textFor(110), textFor(100));

/** Adds a list of packages that names the release of keepalived. */
export const onRelease = (release: string, files: Files): Files => ({
  ...files,
  'packages.txt': `ii  keepalived  1:${release}-1  amd64\n`,
});
