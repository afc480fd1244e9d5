/** What the manual says about a kind of finding. It must agree with the rules that report it. */
export interface Entry {
  finds: string;
  /** The consequence, and how it comes about. */
  reason: string;
  remedy?: string;
  /** When the finding does not apply, or matters less. */
  exceptions?: string;
  examples?: readonly Example[];
  /** The scenario that shows the consequence in a twin. */
  scenario?: string;
  /** Where the behaviour is documented, or the program that lab runs to detect it. */
  source?: string;
}

/** Lines that give a finding, and the lines to write instead. test/unit/audit/catalogue.test.ts audits both. */
export interface Example {
  /** What the reader must know about the rest of the cluster. */
  given?: string;
  file: string;
  wrong: readonly string[];
  right: readonly string[];
}
