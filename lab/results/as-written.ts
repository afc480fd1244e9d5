// A user's files may disagree on a setting, e.g. with another deadtime on each server. Unless the user overrides
// it, each file keeps its value, and the setting shows only one of them. Settings are stored as plain values, so
// the list of these settings is stored as the text `asWritten`: `deadtime=10; keepalive=2`. Only this file reads it.
import type { RunSummary } from './run-summary.ts';

type Settings = RunSummary['settings'];
type Disagreement = readonly [name: string, shownValue: Settings[string]];

export function asWrittenText(disagreements: readonly Disagreement[]): string {
  return disagreements.map(([name, value]) => `${name}=${String(value)}`).join('; ');
}

function storedDisagreements({ asWritten }: Settings): Disagreement[] {
  const entries = String(asWritten ?? '').matchAll(/([^=; ]+)=([^;]*)/g);
  return [...entries].map(([, name = '', value = '']) => [name, value]);
}

/** Returns the names of the settings that each file keeps as it is. */
export function disagreementsIn(settings: Settings): string[] {
  return storedDisagreements(settings)
    .filter(([name, shownValue]) => String(settings[name]) === shownValue)
    .map(([name]) => name);
}

/** Returns the settings that have one value in the whole cluster. */
export function uniformSettings(settings: Settings): Settings {
  const leftOut = ['asWritten', ...disagreementsIn(settings)];
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !leftOut.includes(name)));
}

/** Notes that the user has given these settings, so that they hold in all files. */
export function withOverridden(settings: Settings, given: readonly string[]): Settings {
  if (!('asWritten' in settings) || given.includes('asWritten')) return settings;
  const remaining = storedDisagreements(settings).filter(([name]) => !given.includes(name));
  return { ...settings, asWritten: asWrittenText(remaining) };
}
