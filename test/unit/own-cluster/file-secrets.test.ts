import { expect } from 'chai';
import { readPcsScript } from '../../../lab/own-cluster/formats/pcs/read.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { writeFiles } from '../../../lab/util/files/files.ts';
import { secretStandIn } from '../../../lab/util/text/secrets.ts';
import { inFolder } from '../cli/run-lab.ts';

const conf = 'etc/keepalived/keepalived.conf';
const script = 'etc/keepalived/notify.sh';

/** In these files, «…» marks what must be replaced. Everything else must stay. */
const cases: Record<string, Record<string, string>> = {
  'variables and commands that a shell expands': {
    [script]: [
      'password=$PASSWORD passwd="${OTHER}" secret=$(cat /root/a) token=`cat b`',
      ': ${OCF_RESKEY_password=${password_default}}; PASS=""; key=${line%%=*}',
      'curl -u "admin:$1" "https://a:$2@192.0.2.9/"; ssh a "mysql -p\'$3\'"',
      'cat <<END\npassword=$A\nEND',
    ].join('\n'),
  },
  'single quotes, comments and quoted here-documents': {
    [script]: "ipmitool -P '«$a»' # --password «$b»\nPASS=«\\$c»\ncat <<'END'\npassword=«$d»\nEND\n",
  },
  'a command substitution': { [script]: 'state="$(mysql -p«hush» -e status)"' },
  'a variable that carries a secret': {
    [script]: 'A=\'«$hush»\'\nB=$A\nH=bmc\nipmitool -H $H -P "$B"\nK=r0\nkey=$K\nPORT=22\nssh -l a -p $PORT',
  },
  'the default of such a variable': { [script]: ': ${A:=«hush»}\nsshpass -p "$A" ssh peer' },
  'variables that only stand near the place of a secret': {
    [script]: 'A=a B=b C=c D=d\necho "$A"; curl "http://$B:$C/"; grep -v $D; mkdir -p $D; echo a:$A',
  },
  'the parameters of keepalived': {
    [conf]: '$A=«hush»\n$ID=7\ninclude more.conf\nauth_pass «$undefined»\nkey 1 ${_ENV KEY}',
    'etc/keepalived/more.conf': 'auth_pass $A\nvirtual_router_id $ID\nscript "/bin/mysql -p«$hush»"',
  },
  fstab: { 'etc/fstab': '//a/b /mnt cifs user=a,password=«$hush»,vers=3 0 0' },
  'the CIB': { 'cib.xml': '<nvpair name="options" value="--password «$hush»"/>' },
  'the output of crm': { 'cib.txt': 'primitive a stonith:fence_apc params passwd="«$hush»"' },
  'the output of pcs': { 'a.txt': ' Resource: a (class=stonith type=b)\n  Attributes: passwd=«$hush»' },
  'a script of pcs, with fields and prose': {
    'a.pcs':
      "Then (as root):\npcs stonith create a b ip=<address> passwd=$A\npcs stonith create c d passwd='«$b»' key=$C",
  },
  'a unit': { 'etc/systemd/system/a.service': 'Environment=PW=«$hush»\nExecStart=/bin/a --password ${PW}' },
  Perl: { 'usr/local/bin/a': '#!/usr/bin/perl\nrun("a --password $given", \'b --password «$hush»\');' },
  Python: { 'usr/local/bin/a': '#!/usr/bin/python3\npassword = "«$hush»"' },
};

async function textsOf(folder: string, files: Record<string, string>): Promise<Record<string, string>> {
  const written = Object.entries(files).map(([path, text]) => [path, text.replace(/[«»]/g, '')] as const);
  await writeFiles(folder, new Map([[conf, 'vrrp_instance a {\n}'], ...written]));
  const { sources } = await collect(folder);
  return Object.fromEntries(sources.map(({ file, path = file, text }) => [path, text]));
}

describe('a $ in the place of a secret', () => {
  for (const [what, files] of Object.entries(cases))
    it(`is told from a password in ${what}`, () =>
      inFolder(async (folder) => {
        const texts = await textsOf(folder, files);
        for (const [path, text] of Object.entries(files))
          expect(texts[path]).to.equal(text.replace(/«.*?»/g, secretStandIn));
      }));

  it('is a password if a function passes it to pcs from single quotes', () => {
    const text = `add() { pcs stonith create a b passwd="$1"; }\nadd '$hush'\nadd 'a hush'\nadd "$GIVEN"`;
    const script = readPcsScript({ file: 'a.sh', kind: 'pcs', text });
    expect(JSON.stringify(script)).not.to.include('hush');
    expect(script.placeholders.map((each) => each.text)).to.deep.equal(['$GIVEN']);
  });

  it('is a variable in a file that a script writes only if the script expands it', () =>
    inFolder(async (folder) => {
      const setup = 'cat >/etc/keepalived/keepalived.conf <<END\nauth_pass $GIVEN\nauth_pass \\$hush\nEND\n';
      const texts = await textsOf(folder, { 'setup.sh': setup });
      expect(texts[`/${conf}`]?.trim()).to.equal(`auth_pass $GIVEN\nauth_pass ${secretStandIn}`);
    }));
});
