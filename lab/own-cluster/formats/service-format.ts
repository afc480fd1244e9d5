// What lab must know about a service to read where it keeps its data, and whether it flushes that data.
import type { ReadService } from '../model/service-file.ts';
import type { Line, Option } from '../source.ts';

/** An option that decides whether acknowledged writes survive a crash. Values are matched as a whole. */
export interface FlushOption {
  name: string;
  safe: RegExp;
  lazy: RegExp;
  /** The value that lab advises. */
  advised: string;
  /** The consequence of a lazy value. */
  harm: string;
  /** True if the harm also depends on something that the files do not show. */
  isConditional?: boolean;
}

export interface ServiceFormat {
  service: ReadService;
  /** Its name in other-software.ts. */
  software: string;
  /** @param path in lower case, with a leading slash */
  owns: (path: string, text: string) => boolean;
  /** Matches the path of the file that the service reads first. */
  mainFile: RegExp;
  /** The name of a file that the service reads last, without any include. */
  lastFile?: string;
  /** Matches the files of an included folder that count. */
  includedFile: RegExp;
  /**
   * Returns the options of one file that lab knows. `include`, `include_if_exists` and `include_dir` stand
   * for includes, and `section` for the heading of a section.
   */
  parse: (lines: readonly Line[]) => Option[];
  /** Returns the options among the arguments of the daemon. */
  parseArguments: (words: Line) => Option[];
  flushOptions: readonly FlushOption[];
  /** Returns the values of a flush option that take effect. By default, the last one does. */
  flushValuesOf?: (options: readonly Option[], name: string) => Option[];
  /** The options that name a folder with data, and whose names no other program uses. */
  folderOptions: readonly string[];
  /** The options that name another configuration file. */
  fileOptions: readonly string[];
  /** Returns the folders to which the service writes. */
  foldersOf: (options: readonly Option[]) => Option[];
  /**
   * Returns the data folder that applies because these options set none; undefined if they set one, or if the
   * default is not known.
   * @param path the path of the main file on the server
   */
  defaultFolderOf: (options: readonly Option[], path: string) => string | undefined;
}

export const unquoted = (value: string): string => value.replace(/^(["'])(.*)\1$/, '$2');

/** Splits the arguments of a daemon. No option that lab reads has a value with spaces. */
export const argumentWords = (text: string): string[] => text.replace(/["'\\]/g, '').split(/\s+/);
