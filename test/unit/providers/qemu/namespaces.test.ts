import { expect } from 'chai';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { namespaceRefusal, type NamespaceRefusal } from '../../../../lab/providers/qemu/namespaces.ts';
import { inSandbox } from '../../../../lab/own-cluster/tools/sandbox.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFakeHost } from '../../machines/host/fake-host.ts';

interface Case {
  root?: boolean;
  /** What unshare prints before it fails; the texts are those of util-linux and shadow. */
  prints: string;
  files?: Record<string, string>;
}

function refusalOf({ root = false, prints, files = {} }: Case): Promise<NamespaceRefusal | undefined> {
  return inFakeHost(async (host) => {
    await host.script('unshare', `echo "${prints}" >&2; exit 1`);
    for (const [path, text] of Object.entries(files)) {
      await mkdir(dirname(join(host.folder, path)), { recursive: true });
      await writeFile(join(host.folder, path), text);
    }
    return await namespaceRefusal({ path: host.path, root }, host.folder);
  });
}

const notPermitted = 'unshare: unshare failed: Operation not permitted';
const noUidMap = 'unshare: write failed /proc/self/uid_map: Operation not permitted';

describe('the sandbox of the audit', () => {
  /** Returns the error of a sandbox that is made by this unshare. */
  const failureWith = (unshare: string): Promise<Error> =>
    inFakeHost(async (host) => {
      await host.script('unshare', unshare);
      const { env } = process;
      process.env = { ...env, PATH: `${host.path}:${env['PATH']}` };
      try {
        return await failureOf(inSandbox(host.folder, ['false'], '', new AbortController().signal));
      } finally {
        process.env = env;
      }
    });

  it('names namespaces as the cause only if they are refused', async () => {
    const refused = await failureWith(`echo "${noUidMap}" >&2; exit 1`);
    expect(refused.message).to.include('which needs namespaces: ');
    const crashed = await failureWith('case "$*" in *" true") ;; *) echo Traceback >&2; exit 1 ;; esac');
    expect(crashed.message).to.include('Traceback').and.not.include('namespaces');
  });
});

describe('the namespaces of the image build', () => {
  it('are tried as the build uses them, with and without root', () =>
    inFakeHost(async (host) => {
      await host.script('unshare', 'test "$*" = "--mount true"');
      expect(await namespaceRefusal({ path: host.path, root: true })).to.equal(undefined);
      expect(await namespaceRefusal({ path: host.path, root: false })).not.to.equal(undefined);
      await host.script('unshare', 'test "$*" = "--map-root-user --map-auto --mount true"');
      expect(await namespaceRefusal({ path: host.path, root: false })).to.equal(undefined);
    }));

  it('need a range of users that nobody else has', async () => {
    const refusal = await refusalOf({
      prints: 'unshare: no line matching user \\"ci\\" in /etc/subuid: Success',
      files: { 'etc/subuid': 'one:100000:65536\n', 'etc/subgid': 'one:100000:65536\ntwo:165536:65536\n' },
    });
    expect(refusal?.why).to.contain('no range in /etc/subuid');
    expect(refusal?.remedy).to.contain('--add-subuids 231072-296607 --add-subgids 231072-296607');
  });

  const settings = [
    ['kernel/apparmor_restrict_unprivileged_userns', '1', noUidMap],
    ['kernel/unprivileged_userns_clone', '0', notPermitted],
    ['user/max_user_namespaces', '0', 'unshare: unshare failed: No space left on device'],
  ] as const;
  for (const [path, value, prints] of settings)
    it(`name ${path} where it refuses them`, async () => {
      const refusal = await refusalOf({ prints, files: { [`proc/sys/${path}`]: `${value}\n` } });
      expect(refusal?.remedy).to.contain(`sudo sysctl -w ${path.replace('/', '.')}=`);
      expect(refusal?.why).to.contain(`=${value}`);
    });

  it('need a privileged container', async () => {
    const files = { '.dockerenv': '', 'proc/sys/kernel/apparmor_restrict_unprivileged_userns': '1\n' };
    for (const refusal of [
      await refusalOf({ prints: notPermitted, files }),
      await refusalOf({ prints: notPermitted, root: true }),
    ])
      expect(refusal?.remedy).to.contain('--privileged');
  });

  it('are refused with the words of unshare where the cause is unknown', async () => {
    expect(await refusalOf({ prints: 'unshare: something else' })).to.deep.equal({
      why: 'unshare: something else',
      remedy: 'run lab as root, which needs no user namespace',
    });
  });
});
