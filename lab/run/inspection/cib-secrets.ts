import { attribute, descendantsOf, type Element } from '../../util/xml/element.ts';
import { isSecretName, secretStandIn, withoutSecrets } from '../../util/text/secrets.ts';

export const isFenceDevice = (resource: Element): boolean => attribute(resource, 'class') === 'stonith';

/** Any parameter of a fence agent may be a secret. Those of Pacemaker itself are not. */
export const isPacemakerOption = (pair: Element): boolean =>
  /^(?:pcmk_|target-role$)/.test(attribute(pair, 'name'));

/** A shorter value would also be found in unrelated words. */
const minSecretLength = 4;

const hasSecretName = (pair: Element): boolean => isSecretName(attribute(pair, 'name'));

/**
 * Returns the value of a parameter or an attribute. A secret is replaced as a whole, because it may contain
 * spaces and quotes.
 */
export const publicValueOf = (pair: Element): string =>
  hasSecretName(pair) ? secretStandIn : withoutSecrets(attribute(pair, 'value'));

/**
 * Returns the exit reason of an agent without secrets. It may quote the parameters of its resource without
 * their names.
 */
export function publicReason(reason: string, resourceId: string, cib: Element): string {
  const device = descendantsOf(cib, 'primitive').find(
    (each) => attribute(each, 'id') === resourceId && isFenceDevice(each),
  );
  const pairs = [
    ...descendantsOf(cib, 'nvpair').filter(hasSecretName),
    ...descendantsOf(device, 'nvpair').filter((pair) => !isPacemakerOption(pair)),
  ];
  const secrets = pairs
    .map((pair) => attribute(pair, 'value'))
    .filter(({ length }) => length >= minSecretLength);
  const longestFirst = secrets.sort((a, b) => b.length - a.length);
  return withoutSecrets(
    longestFirst.reduce((text, secret) => text.replaceAll(secret, secretStandIn), reason),
  );
}
