import { XMLParser } from 'fast-xml-parser';
import { z } from 'zod';
import { InfrastructureError } from '../../util/errors.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';

/** The parts of a libvirt domain's XML that lab uses (https://libvirt.org/formatdomain.html). */
export interface Domain {
  name: string;
  /** `kvm` or `qemu`. */
  type: string;
  /** All NICs, including the management NIC, in the order eth0, eth1 ... */
  nics: { mac: string; link: 'up' | 'down' }[];
}

const Interface = z.looseObject({
  mac: z.looseObject({ '@address': z.string().regex(/^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/) }),
  link: z.looseObject({ '@state': z.enum(['up', 'down']) }).optional(),
});
const Definition = z.looseObject({
  domain: z.looseObject({
    '@type': z.string(),
    name: z.string(),
    devices: z.looseObject({ interface: z.array(Interface).optional() }),
  }),
});

const parser = new XMLParser({
  ignoreAttributes: false,
  attributeNamePrefix: '@',
  parseTagValue: false,
  parseAttributeValue: false,
  isArray: (name) => name === 'interface',
});

/** @throws InfrastructureError for text that is not a domain definition */
export function parseDomain(xml: string): Domain {
  let parsed: unknown;
  try {
    // The parser would accept truncated XML, so check for the closing tag.
    if (!/<\/domain>\s*$/.test(xml)) throw new Error('the XML is truncated');
    parsed = parser.parse(xml);
  } catch (error) {
    throw new InfrastructureError(`cannot parse the definition of a libvirt domain: ${String(error)}`);
  }
  const definition = Definition.safeParse(parsed);
  if (!definition.success)
    throw new InfrastructureError(`unexpected definition of a libvirt domain: ${reasonOf(definition.error)}`);
  const { domain } = definition.data;
  return {
    name: domain.name,
    type: domain['@type'],
    nics: (domain.devices.interface ?? []).map(({ mac, link }) => ({
      mac: mac['@address'],
      link: link?.['@state'] ?? 'up',
    })),
  };
}
