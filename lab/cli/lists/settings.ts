import type { AnyStack } from '../../stack.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { periodDefault } from '../../stack/editions.ts';
import type { Listing } from './listing.ts';

/** The table has a column of defaults for each edition, or a single one. JSON always has both editions. */
export function settingListing(stack: AnyStack): Listing {
  const listed = stack.settings.filter(({ isOptional, defaults }) => !isOptional || defaults.current !== '');
  const data = [...listed, ...applicationSettings].map((setting) => ({
    name: setting.name,
    unit: setting.unit ?? '',
    current: setting.defaults.current,
    period: periodDefault(setting),
    description: setting.description,
  }));
  if (stack.project === undefined && stack.period !== undefined) return { data, rows: data };
  const rows = data.map(({ name, unit, current, description }) => ({
    name,
    unit,
    default: current,
    description,
  }));
  return { data, rows };
}
