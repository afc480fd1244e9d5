// A reader and its editor share one parser. These are the spellings on which two parsers can disagree; the
// expected results are those of the program that owns the format.
import { expect } from 'chai';
import { editCibXml } from '../../../lab/own-cluster/formats/cib/edit.ts';
import { editCorosync } from '../../../lab/own-cluster/formats/corosync/edit.ts';
import { readCorosync } from '../../../lab/own-cluster/formats/corosync/read.ts';
import { editCrmsh } from '../../../lab/own-cluster/formats/crmsh/edit.ts';
import { translateTo84 } from '../../../lab/own-cluster/formats/drbd/dialects.ts';
import { editDrbd } from '../../../lab/own-cluster/formats/drbd/edit.ts';
import { CannotEdit, type CibEdit } from '../../../lab/own-cluster/formats/edit.ts';
import { editHaCf, editHaresources } from '../../../lab/own-cluster/formats/heartbeat/edit.ts';
import { readHaCf, readHaresources } from '../../../lab/own-cluster/formats/heartbeat/read.ts';
import { editKeepalived } from '../../../lab/own-cluster/formats/keepalived/edit.ts';
import { readKeepalived } from '../../../lab/own-cluster/formats/keepalived/read.ts';
import { editNfsConf } from '../../../lab/own-cluster/formats/nfs/edit.ts';
import { readNfsConf } from '../../../lab/own-cluster/formats/nfs/read.ts';
import { addPcsCommands, editPcsCommand } from '../../../lab/own-cluster/formats/pcs/edit.ts';
import { spliced, type Splice } from '../../../lab/own-cluster/formats/splice.ts';
import { linesIn } from '../../../lab/own-cluster/formats/tokens.ts';
import { compareSecrets } from '../../../lab/own-cluster/input/compare-secrets.ts';
import type { Option, Source } from '../../../lab/own-cluster/source.ts';

const sourceOf = (text: string): Source => ({ file: 'f', kind: 'verbatim', text });
const pairsOf = (options: readonly Option[] = []): string[] =>
  options.map(({ name, value, at }) => `${at.line}: ${name}=${value}`);

/** Returns a function that gives the edited text; undefined if the editor finds no place. */
const editing =
  (editor: (text: string) => Splice[] | undefined) =>
  (text: string): string | undefined => {
    const splices = editor(text);
    return splices && spliced(text, splices);
  };

const timeout: CibEdit = { kind: 'property', name: 'stonith-timeout', value: '9' };

describe('corosync.conf', () => {
  const edited = editing((text) =>
    editCorosync(text, { kind: 'corosync', section: 'totem', name: 'token', value: '9' }),
  );

  it('has no continued lines', () => {
    const { options, invalidLines } = readCorosync(sourceOf('totem {\ntoken: \\\n3000\n}'));
    expect(pairsOf(options)).to.deep.equal(['2: totem.token=\\']);
    expect(invalidLines).to.deep.equal([{ text: '3000', at: { file: 'f', line: 3 } }]);
  });

  it('can be edited with the fields of a template, but not read', () => {
    const text = 'totem {\n\ttoken: {{ token }} # ms\n}';
    expect(edited(text)).to.equal('totem {\n\ttoken: 9 # ms\n}');
    expect(() => readCorosync(sourceOf(text))).to.throw('f:2: Corosync does not allow an option and a brace');
  });

  it('gets an option in its section, not in an inner one', () => {
    expect(edited('totem {\n  interface {\n    token: 1\n  }\n}')).to.equal(
      'totem {\n  token: 9\n  interface {\n    token: 1\n  }\n}',
    );
  });
});

describe('ha.cf', () => {
  it('has no continued lines', () => {
    const text = 'logfile /tmp/a \\\nDeadtime\t10';
    expect(pairsOf(readHaCf(sourceOf(text)))).to.deep.equal(['1: logfile=/tmp/a \\', '2: deadtime=10']);
    expect(spliced(text, editHaCf(text, { kind: 'ha.cf', name: 'deadtime', value: '9' }))).to.match(/\t9$/);
  });

  it('has commas between values, but not after the name', () => {
    expect(pairsOf(readHaCf(sourceOf('node a, b')))).to.deep.equal(['1: node=a b']);
    expect(() => readHaCf(sourceOf('deadtime,10'))).to.throw("'deadtime,10' is not a valid ha.cf directive");
  });
});

describe('haresources', () => {
  it('has no syntax of the shell, and a comment needs no space before it', () => {
    const text = 'a 192.0.2.1 MailTo::root::R&D \\\n  nginx#web';
    const edit = { kind: 'haresources', id: '192.0.2.1', after: 'nginx' } as const;
    const ids = readHaresources(sourceOf(text))[0]?.resources.map(({ id }) => id);
    expect(ids).to.deep.equal(['192.0.2.1', 'MailTo::root::R&D', 'nginx']);
    expect(spliced(text, editHaresources(text, edit) ?? [])).to.equal(
      'a MailTo::root::R&D nginx \\\n  192.0.2.1#web',
    );
  });
});

describe('nfs.conf', () => {
  const edited = editing((text) => editNfsConf(text, { kind: 'nfs.conf', name: 'lease-time', value: '9' }));

  it('has continued lines', () => {
    const text = '[NFSD]\nlease-time=\\\n  "60"\n';
    expect(pairsOf(readNfsConf([sourceOf(text)], [], []))).to.deep.equal(['2: nfsd.lease-time=60']);
    expect(edited(text)).to.equal('[NFSD]\nlease-time=\\\n  9\n');
    expect(edited('[nfsd]\nhost=a \\\n  lease-time=1\n')).to.equal(
      '[nfsd]\nhost=a \\\n  lease-time=1\nlease-time=9\n',
    );
  });

  it('has comments after a semicolon, and both kinds of quotes', () => {
    const text = `[nfsd]\nlease-time=20 ; was 90\ngrace-time='30'\nscope="a;b" ; one\n`;
    expect(pairsOf(readNfsConf([sourceOf(text)], [], []))).to.deep.equal([
      '2: nfsd.lease-time=20',
      '3: nfsd.grace-time=30',
      '4: nfsd.scope=a;b',
    ]);
    expect(edited(text)).to.equal(text.replace('=20 ;', '=9 ;'));
  });

  it('gets a newline after a changed last line, which NFS would ignore without it', () => {
    expect(edited('[nfsd]\nlease-time=20')).to.equal('[nfsd]\nlease-time=9\n');
    expect(edited('[nfsd]\nthreads=8')).to.equal('[nfsd]\nthreads=8\nlease-time=9\n');
    expect(edited('[nfsd]\nlease-time=20\n# end')).to.equal('[nfsd]\nlease-time=9\n# end');
  });
});

describe('keepalived.conf', () => {
  const instancesIn = (text: string) =>
    readKeepalived(sourceOf(text), []).instances.map(({ options }) => pairsOf(options));

  it('continues no option in the next line', () => {
    expect(instancesIn('vrrp_instance a {\nstate BACKUP \\\npriority 50\n}')).to.deep.equal([
      ['2: state=BACKUP \\', '3: priority=50'],
    ]);
  });

  it('continues the definition of a parameter', () => {
    const text = '$UNUSED= \\\nvrrp_instance a { \\\nadvert_int 1 \\\n}\n';
    expect(instancesIn(text)).to.deep.equal([]);
    expect(editKeepalived(text, { kind: 'keepalived', name: 'advert_int', value: '9' })).to.deep.equal([]);
  });

  it('cannot be read with a brace that has no partner', () => {
    expect(() => instancesIn('vrrp_instance a {\nscript "}" # }')).to.throw(
      'f:1: the block vrrp_instance does not end',
    );
    expect(() => instancesIn('a\n}')).to.throw('f:2: this } closes no block');
    expect(() => instancesIn('a {\n'.repeat(50_000))).to.throw('f:51: the blocks are nested too deeply');
  });
});

describe('a section `skip` of DRBD', () => {
  const text = (secret: string): string =>
    `skip { resource r { net { timeout 1; shared-secret "${secret}"; } } }\nresource r { net { shared-secret "a"; } }`;

  it('is not edited', () => {
    const context = { isNine: false, resourcesWithOption: [] };
    const edited = editing((each) => editDrbd(each, { kind: 'drbd', name: 'timeout', value: '9' }, context));
    expect(edited(text('b'))).to.equal(text('b').replace('"a";', '"a"; timeout 9;'));
  });

  it('is not read', () => {
    expect(
      translateTo84(linesIn(text('b')))
        .map((line) => line.text)
        .join(),
    ).not.to.include('timeout');
    const server = (secret: string) => [
      { path: 'r.res', original: text(secret).split('\n').reverse().join('\n') },
    ];
    const [compared] = compareSecrets(new Map(Object.entries({ one: server('b'), other: server('c') })));
    expect(compared).to.include({ name: 'shared-secret of resource r', differs: false });
  });
});

describe('a statement of crmsh', () => {
  const param: CibEdit = { kind: 'param', id: 'a', isFenceDevice: false, name: 'state', value: '9' };
  const edited = editing((text) => editCrmsh(text, param, true));

  it('has & and ; as ordinary characters', () => {
    expect(edited('primitive a Dummy params fake=/?x&y;z state=1')).to.match(/y;z state=9$/);
  });

  it('ends where the shell ends it, if it is the arguments of crm', () => {
    expect(edited('crm configure primitive a Dummy params fake=1;echo state=1')).to.equal(
      'crm configure primitive a Dummy params fake=1 state=9;echo state=1',
    );
  });

  it('may be in a here-document, after a prompt, or wrapped', () => {
    for (const text of [
      'crm configure <<EOF\nprimitive a Dummy params state=1\nEOF\nstate=2',
      'crm(live)configure# primitive a Dummy \\\n  params state=1',
      '[root@oak ~]# crm -F configure primitive a Dummy params state=1',
      'primitive a Dummy params\nstate=1',
    ])
      expect(edited(text)).to.equal(text.replace('state=1', 'state=9'));
  });

  it('gets new words before a comment', () => {
    expect(edited('primitive a Dummy # state=1')).to.equal('primitive a Dummy params state=9 # state=1');
  });

  it('gets a neighbour without the commands that share its line', () => {
    const text = 'cd /; sudo crm configure primitive a Dummy';
    expect(spliced(text, editCrmsh(text, timeout, true) ?? [])).to.equal(
      `${text}\nsudo crm configure property stonith-timeout=9`,
    );
  });
});

describe('a script of pcs', () => {
  const edited = editing((text) => editPcsCommand(text, timeout));
  const extended = editing((text) => addPcsCommands(text, ['new']));

  for (const text of [
    'if true; then pcs property set stonith-timeout=1; fi',
    'sudo -u root pcs --force property set >log stonith-timeout=1',
    "Now (as root) do this:\n[root@oak ~]# pcs property set a=<name> 'stonith-timeout'=1",
  ])
    it(`is edited in place in ${JSON.stringify(text)}`, () => {
      expect(edited(text)).to.equal(text.replace(/'?stonith-timeout'?=1/, 'stonith-timeout=9'));
    });

  it('has no commands in a here-document or a string', () => {
    expect(edited('cat >notes <<EOF\npcs property set stonith-timeout=1\nEOF')).to.equal(undefined);
    expect(edited('echo "\npcs property set stonith-timeout=1\n"')).to.equal(undefined);
  });

  it('gets a new command after the whole of the last one, and for the same file', () => {
    expect(extended('pcs property set a=1 -f new.xml \\\n  || exit 1\necho\n')).to.equal(
      'pcs property set a=1 -f new.xml \\\n  || exit 1\npcs -f new.xml new\necho\n',
    );
  });

  it('gets no new command in a subshell', () => {
    expect(extended('(\npcs property set a=1\n) >log\n')).to.equal(
      '(\npcs property set a=1\n) >log\npcs new\n',
    );
  });
});

describe('the XML of a CIB', () => {
  const edited = editing((text) => editCibXml(text, timeout));
  const cib = (config: string): string =>
    `<?xml version="1.0"?>\n<cib><configuration>${config}</configuration></cib>`;

  it('is edited by the values of its attributes, not by their spelling', () => {
    const text = cib(
      `<% if a %><crm_config><cluster_property_set id="a">
      <nvpair id="value='1' >" name="stonith&#45;timeout" value = '1'/></cluster_property_set></crm_config>`,
    );
    expect(edited(text)).to.equal(text.replace("= '1'", "= '9'"));
  });

  it('gets a value with quotes, as nfsd_args may have', () => {
    const withValue = (value: string): string =>
      cib(
        `<crm_config><cluster_property_set><nvpair name="a" value='${value}'/></cluster_property_set></crm_config>`,
      );
    const edit = editing((text) => editCibXml(text, { kind: 'property', name: 'a', value: `"b" & 'c'` }));
    expect(edit(withValue('1'))).to.equal(withValue('&#34;b&#34; &#38; &#39;c&#39;'));
  });

  it('gets a first child in an empty element, however that is written', () => {
    const [short, long] = ['<crm_config />', '<crm_config> </crm_config>'].map((each) => edited(cib(each)));
    expect(short)
      .to.equal(long)
      .and.to.match(/<crm_config>\n.*<cluster_property_set[^]*<\/crm_config>/);
  });

  it('is edited in a set with a rule only if no other set has the option', () => {
    const set = (rule: string, value: number): string =>
      `<cluster_property_set>${rule}<nvpair name="stonith-timeout" value="${value}"/></cluster_property_set>`;
    const withSets = (...sets: string[]): string => cib(`<crm_config>${sets.join('')}</crm_config>`);
    expect(edited(withSets(set('<rule/>', 1)))).to.equal(withSets(set('<rule/>', 9)));
    expect(edited(withSets(set('<rule/>', 1), set('', 2)))).to.equal(withSets(set('<rule/>', 1), set('', 9)));
  });

  it('cannot be edited if it is cut off', () => {
    expect(() => edited('<cib><configuration><crm_config/>')).to.throw(CannotEdit);
  });
});
