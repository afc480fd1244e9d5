export type Row = Readonly<Record<string, unknown>>;

/** One list in two forms: `data` for --json, and `rows` for the table. */
export interface Listing {
  data: readonly object[];
  rows: readonly Row[];
}

export interface ListRequest {
  stack: string | undefined;
  results: string;
  /** Selects the runs; an undefined value matches every run. */
  filter: Record<'stack' | 'scenario' | 'night', string | undefined>;
  /** The stack's name, if the user gave a path instead of a name. */
  ownStack: string | undefined;
  rebuild: boolean;
  isJson: boolean;
}
