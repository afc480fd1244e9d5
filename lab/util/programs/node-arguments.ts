import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';

/**
 * Returns the Node arguments that run a source file of lab: its compiled .js file if lab is running compiled,
 * otherwise through tsx.
 */
export function nodeArguments(source: URL): string[] {
  const program = fileURLToPath(source);
  return import.meta.url.endsWith('.js')
    ? [program.replace(/\.ts$/, '.js')]
    : ['--import', pathToFileURL(createRequire(import.meta.url).resolve('tsx')).href, program];
}
