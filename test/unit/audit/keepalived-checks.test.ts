import { expect } from 'chai';
import { behaviourOf } from '../../../lab/own-cluster/audit/vrrp/check-result.ts';
import type { Files } from '../../own-clusters/files.ts';
import { verdictsAmong } from './findings-in-short.ts';
import { keepalivedAudit } from './keepalived-audit.ts';
import { block, check, conf, front, onRelease, pair, tracks } from './keepalived-files.ts';

const path = '/etc/keepalived/web.sh';
const checking = (command: string, ...before: string[]): Files =>
  pair((priority) => conf(...before, check(0, 'web', command), front(priority, tracks('web'))));
const withText = (text: string, command = path): Files => ({ ...checking(command), 'web.sh': text });
const sh = (...lines: string[]): Files => withText(`#!/bin/sh\n${lines.join('\n')}\n`);
const bash = (...lines: string[]): Files => withText(`#!/bin/bash\n${lines.join('\n')}\n`);
const probe = 'pgrep -x haproxy >/dev/null';

const working: Record<string, Files> = {
  'one command': sh(probe),
  'an exit in each branch': sh(`if ${probe}; then`, 'exit 0', 'else', 'echo down; exit 1', 'fi'),
  'a negation': sh(`if ! ${probe}; then exit 1; fi`),
  'a list': sh(`${probe} || { logger down; exit 1; }`, 'echo up'),
  'a saved exit code': sh('systemctl is-active -q haproxy', 'code=$?', 'logger "$code"', 'exit $code'),
  'a tested exit code': sh('curl -sf http://localhost/', 'if [ $? -ne 0 ]; then exit 1; fi', 'exit 0'),
  'set -e': sh('set -e', probe, 'echo up'),
  'a count': sh('n=$(pgrep -cx haproxy)', '[ "$n" -gt 0 ]'),
  'a count with ps': sh('n=`ps -C haproxy --no-header | wc -l`', 'if [ $n -lt 1 ]; then exit 1; fi'),
  'a status of HTTP': bash('[[ "$(curl -s -o /dev/null -w "%{http_code}" http://localhost/)" == 200 ]]'),
  'grep that skips itself': sh('ps ax | grep -v grep | grep -q haproxy'),
  'grep that is filtered out': sh('ps -ef | grep haproxy | grep -v grep'),
  'a connection of bash': bash('echo >/dev/tcp/127.0.0.1/80'),
  'a port': sh('ss -ltn | grep -q :80'),
  retries: sh('for n in 1 2 3; do', 'timeout 1 nc -z localhost 80 && exit 0', 'done', 'exit 1'),
  'a function': sh('fail() { echo "$1"; exit 1; }', `${probe} || fail down`),
  'a switch for maintenance': sh('[ -f /run/maintenance ] && exit 1', probe),
  'a restart, and then the end of keepalived': sh(
    `if ! ${probe}; then`,
    'systemctl start haproxy',
    `${probe} || systemctl stop keepalived`,
    'fi',
  ),
  '&> in bash': bash('pgrep -x haproxy &>/dev/null'),
  '&> where sh is bash': {
    ...sh('pgrep -x haproxy &>/dev/null'),
    'os-release': 'PRETTY_NAME="Rocky Linux 9.4"\n',
  },
  'an interpreter in place of #!': withText(`${probe}\n`, `/bin/bash ${path}`),
  'a test of a file': checking('/usr/bin/test ! -f /run/down'),
  'a list in release 1': onRelease('1.3.5', checking('killall -0 haproxy || exit 1')),
};

const neverFailing: Record<string, Files> = {
  'prints its result': sh(`if ${probe}; then echo 0; else echo 1; fi`),
  'prints last': sh(probe, 'echo $?'),
  'exits with 0': sh(probe, 'exit 0'),
  'ignores the failure': sh(`${probe} || true`),
  'only logs the failure': sh(`${probe} || logger down`),
  'exits before its test': sh('exit 0', probe),
  'never calls its function': sh(`up() { ${probe} || exit 1; }`, 'echo up'),
  'is empty': sh('# to do'),
  'tests the exit code of echo': sh(probe, 'echo checked', 'if [ $? -ne 0 ]; then exit 1; fi'),
  'has DOS line endings': withText(`#!/bin/sh\r\n${probe}\r\n`),
  'is true': checking('/bin/true'),
  'ignores the failure in a shell': checking("/bin/sh -c 'pgrep -x haproxy; exit 0'"),
};

const unknown: Record<string, Files> = {
  '&> in sh': sh('pgrep -x haproxy &> /dev/null'),
  '[[ in sh': sh('if [[ -z "$(pidof haproxy)" ]]; then exit 1; fi'),
  '== in sh': sh(probe, 'if [ $? == 1 ]; then exit 1; fi'),
  'a command in the background': bash(`${probe} &`),
  'a pipe that hides the exit code': sh('pgrep -x haproxy | wc -l'),
  'another exit code than that of systemctl': sh('systemctl is-active haproxy', '[ $? -ne 1 ]'),
  'an exit in a subshell': sh(`${probe} || (exit 1)`, 'exit 0'),
  'an exit code of 256': sh(`${probe} || exit 256`),
  'an inverted result': sh(`if ${probe}; then exit 1; fi`),
  'a failure only for another reason': sh('[ -f /etc/haproxy/haproxy.cfg ] || exit 1', probe, 'echo done'),
  'a comparison without spaces': sh('state=$(systemctl is-active haproxy)', '[ $state=active ]'),
  'grep that finds itself': sh('ps aux | grep haproxy'),
  'a count that includes grep': sh('[ $(ps aux | grep -c haproxy) -gt 0 ]'),
  'grep that finds "inactive"': sh('systemctl is-active haproxy | grep -q active'),
  'pgrep that finds the script': sh('pgrep web'),
  'pgrep that finds the shell': checking("/bin/sh -c 'pgrep -f haproxy || exit 1'"),
  'a name that is too long for pgrep': sh('pgrep -x haproxy-systemd-wrapper'),
  'a typographic dash': sh('pgrep –x haproxy'),
  'a misspelt program': sh('pgrpe -x haproxy'),
  'a command that tests nothing': checking('/usr/bin/systemctl is-enabled haproxy'),
  'a write that may fail': sh('echo test >/srv/probe'),
  'a sleep beyond its timeout': sh('sleep 5', probe),
  'two units, of which one is enough': sh('systemctl is-active -q haproxy nginx'),
  'a variable without a value': sh('pgrep -x $SERVCE'),
  'a byte-order mark': withText(`\ufeff#!/bin/sh\n${probe}\n`),
  'DOS line endings for bash': withText(`#!/bin/sh\r\n${probe}\r\n`, `/bin/bash ${path}`),
  'a trap': sh("trap 'exit 0' EXIT", probe),
  'a syntax error': sh(`if ${probe}; then exit 0; else exit 1`),
  'a signal from another user': checking('killall -0 haproxy', block('global_defs', 'script_user nobody')),
  'no #! line': withText(`${probe}\n`),
  'a misspelt interpreter': withText(`#!/bin/bsah\n${probe}\n`),
  'an option for env': withText(`#!/usr/bin/env bash -e\n${probe}\n`),
  Python: withText('#!/usr/bin/python3\nprint(1)\n'),
  'a script in another folder': { ...checking(path), 'usr/local/bin/web.sh': `#!/bin/sh\n${probe}\n` },
};

describe('a check of keepalived', function () {
  const { findingsOf, rowsOf } = keepalivedAudit(this, 'keepalived-checks');
  const takeover = 'yew takes over 192.0.2.50; ash takes over again when the check recovers';

  async function resultOf(files: Files) {
    const findings = (await findingsOf(files)).filter(({ message }) => message.includes('check web'));
    const row = (await rowsOf(files)).find((each) => each.startsWith('check web on ash: '));
    return [...verdictsAmong(findings).map((each) => each.split(' ')[0]), row?.replace(/^[^:]*: /, '')];
  }

  for (const [name, files] of Object.entries(working))
    it(`causes a takeover with ${name}`, async () => {
      const [row, ...rest] = await resultOf(files);
      expect(row).to.match(/^yew takes over/);
      expect(rest).to.deep.equal([]);
    });

  for (const [name, files] of Object.entries(neverFailing))
    it(`causes none if it ${name}`, async () => {
      expect(await resultOf(files)).to.deep.equal([
        'no-takeover!',
        'nothing takes over: ash keeps 192.0.2.50',
      ]);
    });

  for (const [name, files] of Object.entries(unknown))
    it(`is not checked with ${name}`, async () => {
      expect(await resultOf(files)).to.deep.equal([
        'not-checked',
        `not checked; if the check works, ${takeover}`,
      ]);
    });

  it('leaves no master if it never succeeds', async () => {
    expect(await resultOf(sh(probe, 'exit 1'))).to.deep.equal(['no-takeover!', undefined]);
  });

  it('is not said to pass always if -e can end it', () => {
    expect(behaviourOf({ text: 'set -e\n[ "$(cat /run/state)" = up ]\nexit 0', given: [] })).to.equal(
      undefined,
    );
  });

  it('is assumed to be executable, which the files do not show', async () => {
    expect(await rowsOf(sh(probe))).to.include(`assuming: keepalived may execute ${path}`);
  });

  it('is not checked if only a later line has a DOS line ending', async () => {
    expect(verdictsAmong(await findingsOf(sh(`${probe}\r`)))).to.deep.equal(['not-checked web.sh:2']);
  });

  it('is like a notify script in that it needs a #! line', async () => {
    const files = {
      ...pair((priority) =>
        conf(check(0), front(priority, tracks('web'), 'notify_master /etc/keepalived/up.sh')),
      ),
      'up.sh': 'systemctl start haproxy\n',
    };
    expect(verdictsAmong(await findingsOf(files))).to.deep.equal(['not-checked up.sh:1']);
    const fromWindows = { ...files, 'up.sh': '#!/bin/sh\r\nsystemctl start haproxy\r\n' };
    expect(verdictsAmong(await findingsOf(fromWindows))).to.deep.equal(['script-not-run! up.sh:1']);
  });
});
