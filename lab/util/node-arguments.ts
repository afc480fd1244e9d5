import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** Returns the arguments with which Node runs a source file of lab in the form that this file has: compiled, or through tsx. */
export function nodeArguments(source: URL): string[] {
  const program = fileURLToPath(source);
  return import.meta.url.endsWith('.js')
    ? [program.replace(/\.ts$/, '.js')]
    : ['--import', pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href, program];
}
