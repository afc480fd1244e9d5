import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import { editsOf, filesIn, type Files } from '../../../../lab/run/inspection/file-edits.ts';

const program = fileURLToPath(new URL('../../../../lab/run/inspection/read-files.pl', import.meta.url));

describe('the changed lines of files', () => {
  let root: string;
  const put = (path: string, text: string, mode = 0o644): void => {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
    chmodSync(root + path, mode);
  };
  const read = async (sinceSeconds = 0): Promise<Files> => {
    const { stdout } = await execa('perl', [program, String(sinceSeconds), `${root}/mounts`, `${root}/etc`]);
    return filesIn(stdout.replaceAll(root, ''));
  };
  let healthy: Files;
  const edits = async (): Promise<string[]> => editsOf('web1', await read(), { web1: healthy });

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'files-'));
    put('/mounts', `/dev/vda / ext4 rw 0 0\n/dev/drbd0 ${root}/srv ext4 rw 0 0\n`);
    put('/etc/app/app.conf', '# A comment\nport 80\nuser www\n}\n');
    put('/etc/app/key', 'old key\n', 0o600);
    put('/srv/data/postgresql.conf', 'port=5432\n', 0o600);
    chmodSync(`${root}/etc/app`, 0o755);
    healthy = await read();
  });
  afterEach(() => {
    rmSync(root, { recursive: true });
  });

  it('are those that were added and removed, but no comments', async () => {
    put('/etc/app/app.conf', '# Another comment\n  port 8080\nuser www\n}\n}\n');
    expect(await edits()).to.deep.equal(['/etc/app/app.conf: added “port 8080”, “}”; removed “port 80”']);
  });

  it('include modes, new files, links and deleted files', async () => {
    chmodSync(`${root}/etc/app`, 0o777);
    rmSync(`${root}/etc/app/app.conf`);
    put('/etc/app/more.conf', 'a\nb\nc\nd\ne\n');
    symlinkSync('/dev/null', `${root}/etc/app.service`);
    expect(await edits()).to.have.members([
      '/etc/app: mode 777 instead of 755',
      '/etc/app/app.conf: deleted',
      '/etc/app/more.conf: new, with “a”, “b”, “c”, “d” and 1 more',
      '/etc/app.service: new, with “a link to /dev/null”',
    ]);
  });

  it('show no secret, and nothing of a private file', async () => {
    put('/etc/app/app.conf', 'port 80\nuser www\n}\nauth_pass hunter2\n');
    put('/etc/app/key', 'new key\n', 0o600);
    expect(await edits()).to.deep.equal(['/etc/app/app.conf: added “auth_pass replaced-by-lab”']);
  });

  it('are found in the settings on a disk that has moved to another server', async () => {
    put('/srv/data/postgresql.conf', 'port=5432\nlogging_collector=on\n', 0o600);
    const standby = Object.fromEntries(Object.entries(healthy).filter(([path]) => path.startsWith('/etc')));
    expect(editsOf('web2', await read(), { web1: healthy, web2: standby })).to.deep.equal([
      '/srv/data/postgresql.conf: added “logging_collector=on”',
    ]);
    expect(editsOf('web1', standby, { web1: healthy, web2: standby })).to.deep.equal([]);
  });

  it('are not looked for in a file that has not been touched', async () => {
    const now = await read(Date.now() / 1000 + 60);
    expect(now['/etc/app/app.conf']).not.to.have.property('lines');
    expect(editsOf('web1', now, { web1: healthy })).to.deep.equal([]);
  });
});
