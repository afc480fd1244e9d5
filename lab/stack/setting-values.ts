import { z } from 'zod';
import type { SettingValue } from './plans/plan.ts';
import type { Setting } from '../stack.ts';

/** Schemas for the values of settings, from `--set` or from YAML. Every error message states the rule. */

/** Uses `value` as the default in both editions, `period` and `current`. */
export const allEditions = (value: SettingValue): Setting['defaults'] => ({ period: value, current: value });

/** Seconds, e.g. 10 or 0.5; a string may end in "s" or "ms". */
export function secondsBetween(min: number, max: number): z.ZodType<number> {
  const rule = `seconds from ${min} to ${max}${min <= 0.5 ? ', e.g. 10 or 500ms' : ''}`;
  return quantity(rule, min, max, { '': 1, s: 1, ms: 0.001 });
}

export function wholeSecondsBetween(min: number, max: number): z.ZodType<number> {
  const rule = `whole seconds from ${min} to ${max}`;
  return quantity(rule, min, max, { '': 1, s: 1 }).refine(Number.isInteger, rule);
}

/** The unit, defaults and schema of a setting in whole seconds. */
export function wholeSeconds(defaults: Setting['defaults'], { min, max }: { min: number; max: number }) {
  return { unit: 's', defaults, schema: wholeSecondsBetween(min, max) } as const;
}

export function millisecondsBetween(min: number, max: number): z.ZodType<number> {
  const rule = `whole milliseconds from ${min} to ${max}`;
  return quantity(rule, min, max, { '': 1, ms: 1, s: 1000 }).refine(Number.isInteger, rule);
}

/** Like `millisecondsBetween`, but also accepts 0, whose meaning each setting defines. */
export function zeroOrMillisecondsBetween(min: number, max: number): z.ZodType<number> {
  const rule = `0, or whole milliseconds from ${min} to ${max}`;
  return quantity(rule, 0, max, { '': 1, ms: 1, s: 1000 }).refine(
    (ms) => Number.isInteger(ms) && (ms === 0 || ms >= min),
    rule,
  );
}

export function wholeNumberBetween(min: number, max: number): z.ZodType<number> {
  const rule = `a whole number from ${min} to ${max}`;
  return quantity(rule, min, max, { '': 1 }).refine(Number.isInteger, rule);
}

/** A positive score of Pacemaker, up to INFINITY (1000000). */
export const scoreAbove0 = schemaOf('INFINITY or a whole number from 1 to 1000000', (value) =>
  value === 'INFINITY' ? value : wholeNumberBetween(1, 1_000_000).safeParse(value).data,
);

/** A size, kept as a whole number of MiB: 512, 512M and 0.5G are the same value. */
export function mebibytesBetween(min: number, max: number): z.ZodType<number> {
  const rule = `a whole number of MiB from ${min} to ${max}, e.g. 512M or 1G`;
  return quantity(rule, min, max, { '': 1, M: 1, MiB: 1, G: 1024, GiB: 1024 }).refine(Number.isInteger, rule);
}

/** Accepts one of these words. A number matches by its value, because YAML reads 4.0 as the number 4. */
export function oneOf(...words: readonly string[]): z.ZodType<string> {
  return schemaOf(`one of ${words.join(', ')}`, (value) =>
    words.find((word) => word === value || Number(word) === value),
  );
}

export const flag = schemaOf('on or off', (value) => {
  if (value === true || value === 'on' || value === 'yes' || value === 'true') return true;
  if (value === false || value === 'off' || value === 'no' || value === 'false') return false;
  return undefined;
});

export function onOffSetting(name: string, description: string, isOn = false): Setting {
  return { name, description, defaults: { current: isOn }, schema: flag };
}

/** Accepts comma-separated options without characters that are special to a shell or fstab(5). */
export function optionWords(rule: string): z.ZodType<string> {
  return z
    .string(rule)
    .regex(/^(?:[a-z0-9_]+(?:=[A-Za-z0-9_.:-]+)?(?:,[a-z0-9_]+(?:=[A-Za-z0-9_.:-]+)?)*)?$/, rule);
}

/** Accepts mount(8) options. Rejects `::`, which separates arguments in haresources. */
export const fileSystemOptions: z.ZodType<string> = optionWords(
  'must be mount options of mount(8), separated by commas, e.g. sync,noatime',
).refine((text) => !text.includes('::'), 'must not contain ::, which separates arguments in haresources');

function quantity(
  rule: string,
  min: number,
  max: number,
  units: Readonly<Record<string, number>>,
): z.ZodType<number> {
  return schemaOf(rule, (value) => {
    const text = typeof value === 'number' ? String(value) : typeof value === 'string' ? value : '';
    const [, digits, unit = ''] = /^(\d+(?:\.\d+)?) ?([A-Za-z]*)$/.exec(text) ?? [];
    // NaN without a number or a known unit
    const found = Math.round(Number(digits) * Number(units[unit]) * 1e6) / 1e6;
    return found >= min && found <= max ? found : undefined;
  });
}

/** @param read returns undefined for a value that breaks the rule */
function schemaOf<T>(rule: string, read: (value: unknown) => T | undefined): z.ZodType<T> {
  return z.unknown().transform((value, context) => {
    const found = read(value);
    if (found !== undefined) return found;
    context.addIssue({ code: 'custom', message: rule });
    return z.NEVER;
  });
}
