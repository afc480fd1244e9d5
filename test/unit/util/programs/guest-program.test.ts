import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { HostError } from '../../../../lab/util/errors.ts';
import {
  commandInBrief,
  guestCommands,
  guestProgram,
  perlCommand,
} from '../../../../lab/util/programs/guest-program.ts';

describe('guestProgram', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-guest-program-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('fills in the placeholders, and leaves the words of Perl alone', () => {
    const file = pathToFileURL(join(folder, 'a.pl'));
    writeFileSync(file, '/dev/__tap__ __port__ __tap__\n__DATA__\n');
    expect(guestProgram(file, { tap: 'vm0', port: 80 })).to.equal('/dev/vm0 80 vm0\n__DATA__\n');
    expect(guestProgram(file, { tap: '$&', port: 81 })).to.equal('/dev/$& 81 $&\n__DATA__\n');
    expect(() => guestProgram(file, { tap: 'vm0' })).to.throw(TypeError, 'a.pl needs a value for port');
  });

  it('gives the commands of a shell program without its comments', () => {
    const file = pathToFileURL(join(folder, 'a.sh'));
    writeFileSync(file, '# Makes it.\nmkdir __name__\n  # in a block\n');
    expect(guestCommands(file, { name: 'it' })).to.deep.equal(['mkdir it', '  # in a block']);
  });

  it('reports a missing file', () => {
    const file = pathToFileURL(join(folder, 'gone.pl'));
    expect(() => guestProgram(file)).to.throw(HostError, 'gone.pl');
  });
});

describe('commandInBrief', () => {
  it('names a Perl program by its comment, and not by its source', () => {
    const command = `timeout 5 ${perlCommand('# Sends one request. It uses no module.\nuse strict;', 'GET')}`;
    expect(commandInBrief(command)).to.equal('timeout 5 perl (Sends one request)');
  });

  it('keeps any other command', () => {
    expect(commandInBrief("perl -e 'exit 1'")).to.equal("perl -e 'exit 1'");
  });
});
