import { expect } from 'chai';
import { runLab } from './run-lab.ts';

/**
 * Runs commands that have to end with 64 without a result. Returns them with what they print, for a golden
 * file.
 */
export async function refusals(folder: string, commands: readonly string[]): Promise<string> {
  const shown: string[] = [];
  for (const command of commands) {
    const { code, stdout, stderr } = await runLab(folder, command === '' ? [] : command.split(' '));
    expect([code, stdout], command).to.deep.equal([64, '']);
    shown.push(`${`$ lab ${command}`.trimEnd()}\n${stderr.replaceAll(folder, '/folder')}`);
  }
  return shown.join('\n');
}
