import { z } from 'zod';
import { InfrastructureError } from '../../util/errors.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';
import { childrenOf } from '../../util/xml/element.ts';
import { parseXml } from '../../util/xml/parse.ts';

/** The parts of a libvirt domain's XML that lab uses (https://libvirt.org/formatdomain.html). */
export interface Domain {
  name: string;
  /** `kvm` or `qemu`. */
  type: string;
  /** All NICs, including the management NIC, in the order eth0, eth1 ... */
  nics: { mac: string; link: 'up' | 'down' }[];
}

const Domain: z.ZodType<Domain> = z.object({
  name: z.string(),
  type: z.string(),
  nics: z.array(
    z.object({ mac: z.string().regex(/^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/), link: z.enum(['up', 'down']) }),
  ),
});

/** @throws InfrastructureError for text that is not a domain definition */
export function parseDomain(xml: string): Domain {
  const root = parseXml(xml);
  if (root?.tag !== 'domain')
    throw new InfrastructureError('cannot parse the definition of a libvirt domain: the XML is truncated');
  const [devices] = childrenOf(root, 'devices');
  const nics = childrenOf(devices, 'interface').map((each) => ({
    mac: childrenOf(each, 'mac')[0]?.attributes['address'],
    link: childrenOf(each, 'link')[0]?.attributes['state'] ?? 'up',
  }));
  const name = childrenOf(root, 'name')[0]?.text;
  const domain = Domain.safeParse({ name, type: root.attributes['type'], nics: devices && nics });
  if (!domain.success)
    throw new InfrastructureError(`unexpected definition of a libvirt domain: ${reasonOf(domain.error)}`);
  return domain.data;
}
