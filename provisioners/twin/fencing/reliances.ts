import { fenceMethodOf, type FenceDevice } from '../../../lab/own-cluster/fence-agents.ts';
import { isHypervisorAgent, needsMachineName } from '../../../lab/own-cluster/fence-outcome.ts';
import { secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import type { Occasion, Reliance } from '../../../lab/results/cluster/twin-facts.ts';

/**
 * Returns what the lab's power switch cannot show about a device, the most particular point first.
 * @param victims the servers that the device can fence
 */
export function fenceReliances(device: FenceDevice, victims: string[]): Reliance[] {
  const { type } = device;
  const fenced: Occasion = { events: ['fenced'], about: victims };
  const failed: Occasion = { events: ['fence-failed'], about: victims };
  switch (fenceMethodOf(device)) {
    case 'power':
      return powerReliances(device, fenced);
    case 'storage':
      return [{ what: `a power switch, whereas ${type} leaves the server running`, when: fenced }];
    case 'login':
      return [{ what: `a login for ${type} that needs only an open SSH port`, when: fenced }];
    case 'pretends': {
      const confirmed = { events: ['fence-confirmed'], about: victims };
      return [{ what: `${type}, which reports success without switching anything off`, when: confirmed }];
    }
    case 'operator':
      return [{ what: `the lack of an operator who confirms ${type}`, when: failed, isHarsher: true }];
    case 'crash-dump':
      return [{ what: 'the lack of a crash kernel', when: { events: ['kernel-crashed'] }, isHarsher: true }];
    case 'fails':
      return [];
  }
}

function powerReliances(device: FenceDevice, fenced: Occasion): Reliance[] {
  const { type, params } = device;
  const isRandom = secondsOf(valueOf(params, 'pcmk_delay_max') ?? '0') > 0;
  // Hypervisors and power strips serve several machines, and do not depend on the power of any of them.
  const isInServer = !needsMachineName(device);
  const simulated = `a simulated ${type}`;
  const inPartition: Occasion = { ...fenced, fault: 'network' };
  const withoutPower: Reliance = {
    what: `${simulated} that answers although its server has no power`,
    when: { ...fenced, fault: 'no-power' },
  };
  const cutOff = `${simulated} that can be reached during the network fault`;
  return [
    ...(isInServer ? [withoutPower] : []),
    { what: isRandom ? `the luck of pcmk_delay_max, and ${cutOff}` : cutOff, when: inPartition },
    { what: isHypervisorAgent(device) ? `${simulated}, and a slow boot after it` : simulated, when: fenced },
  ];
}
