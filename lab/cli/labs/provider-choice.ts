import type { ProviderChoice } from '../../machines/host/candidates.ts';
import { configFile, type LabConfig } from './config.ts';
import type { CliContext } from '../context.ts';
import type { GlobalOptions } from '../program.ts';

/** The provider from `--provider`, LAB_PROVIDER or lab.yaml, in this order. */
export function askedProvider(
  options: Pick<GlobalOptions, 'provider'>,
  env: CliContext['env'],
  config: Pick<LabConfig, 'provider'>,
): ProviderChoice | undefined {
  if (options.provider !== undefined) {
    const fromEnvironment = options.provider === env['LAB_PROVIDER'];
    return { name: options.provider, why: fromEnvironment ? 'from LAB_PROVIDER' : 'from --provider' };
  }
  return config.provider === undefined ? undefined : { name: config.provider, why: `from ${configFile}` };
}
