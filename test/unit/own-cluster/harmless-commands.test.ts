import { expect } from 'chai';
import { corosyncAfter } from '../../../lab/own-cluster/formats/pcs/corosync.ts';
import { readPcsScript } from '../../../lab/own-cluster/formats/pcs/read.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { folderWith } from '../../own-clusters/files.ts';

const setUp = 'pcs cluster setup grove ash yew';
const scriptWith = (text: string) => readPcsScript({ file: 'setup.sh', kind: 'pcs', text });

/** Returns true if the audit of a script that ends with these commands is complete. */
async function isComplete(commands: string): Promise<boolean> {
  const text = `${setUp}\n${commands}\n`;
  const { skipped, leftOut, mayChangeCorosync } = scriptWith(text);
  const { unchecked } = await collect(folderWith({ 'setup.sh': text }));
  return [...skipped, ...leftOut.unchecked, ...unchecked].length === 0 && !mayChangeCorosync;
}

const harmless = `
  echo drbd | tee /etc/modules-load.d/drbd.conf
  echo "options drbd minor_count=8" >/etc/modprobe.d/drbd.conf
  echo net.ipv4.ip_nonlocal_bind=1 >>/etc/sysctl.d/keepalived.conf
  cp rotate /etc/logrotate.d/corosync.conf
  pcs resource defaults; pcs resource op defaults --full
  pcs constraint order; pcs constraint location config --full; pcs constraint ref web
  pcs stonith level; pcs stonith history show ash; pcs stonith fence yew
  pcs quorum device status; pcs quorum status; pcs cluster config show; pcs stonith sbd status
  pcs cluster corosync; pcs cluster pcsd-status; pcs cluster disable --all
  pcs resource failcount show web; pcs resource debug-start web --full
  pcs quorum expected-votes 2
  pcs alert create path=/usr/local/bin/mail.sh
  pcs node standby ash; sleep 30; pcs node unstandby ash
  pcs cluster standby ash; pcs cluster standby yew; pcs cluster unstandby --all
  for n in ash yew; do pcs node maintenance $n; pcs node unmaintenance $n; done
  [ -n "$TEST" ] && pcs node standby; pcs node unstandby
  pcs resource move site yew --wait; pcs resource clear site
  crm node standby ash; crm node online ash; crm resource stop web; crm resource start web
  crm resource migrate site yew; crm resource unmigrate site; crm resource restart web
  crm_resource --cleanup; crm_resource -r web --locate; crm_attribute -n standby -G
  until timeout 10 pcs cluster status; do sleep 1; done
  yum install -y pcs $MORE`;

const harmful = `
  echo "/srv *(rw)" >>/etc/exports
  echo 'include "x";' | tee /etc/drbd.conf
  pcs node standby ash
  pcs node standby ash; pcs node unstandby yew
  pcs node unstandby ash; pcs node standby ash
  pcs node standby --all; pcs node unstandby ash
  pcs node standby ash; ready && pcs node unstandby ash
  pcs node maintenance ash; pcs node unstandby ash
  pcs node standby; ssh yew pcs node unstandby
  pcs resource ban site yew; pcs resource clear web
  pcs resource ban site yew; pcs resource clear site ash
  crm resource stop web
  crm_resource -r web --ban
  crm_attribute -n standby -v on
  timeout 10 pcs property set stonith-enabled=false
  pcs config restore old.tar.bz2
  pcs cluster config update totem token=500
  ssh yew pcs quorum device remove`;

const linesOf = (text: string): string[] => text.trim().split(/\n\s*/);

describe('the commands of a setup script', () => {
  for (const commands of linesOf(harmless))
    it(`leave the audit complete: ${commands}`, async () => {
      expect(await isComplete(commands)).to.equal(true);
    });

  for (const commands of linesOf(harmful))
    it(`make the audit incomplete: ${commands}`, async () => {
      expect(await isComplete(commands)).to.equal(false);
    });
});

describe('the corosync.conf that pcs writes', () => {
  function optionsAfter(...lines: string[]): string | undefined {
    const { setup, quorumCommands } = scriptWith(lines.join('\n'));
    return (setup && corosyncAfter(setup, quorumCommands))?.options
      .filter(({ name }) => !name.startsWith('nodelist.'))
      .map(({ name, value }) => `${name.replace('quorum.', '')}=${value}`)
      .join(' ');
  }
  const add = 'pcs quorum device add model net host=oak algorithm=ffsplit';
  const device = 'device.model=net device.votes=1 device.net.host=oak device.net.algorithm=ffsplit';

  it('has a quorum device in place of two_node and the tie breaker', () => {
    expect(optionsAfter(setUp, add)).to.equal(device);
    expect(optionsAfter(`${setUp} quorum auto_tie_breaker=1`, add)).to.equal(device);
  });

  it('sorts the options of a device into their sections', () => {
    const whole = 'add timeout=5000 model net algorithm=lms host=oak heuristics mode=on';
    expect(optionsAfter(setUp, `pcs quorum device ${whole}`)).to.equal(
      'device.model=net device.timeout=5000 device.net.algorithm=lms device.net.host=oak device.heuristics.mode=on',
    );
  });

  it('follows updates and removals', () => {
    expect(optionsAfter(setUp, add, 'pcs quorum device update model algorithm=lms')).to.equal(
      'device.model=net device.net.host=oak device.net.algorithm=lms',
    );
    expect(optionsAfter(setUp, add, 'pcs quorum device remove')).to.equal('two_node=1');
    expect(optionsAfter(setUp, 'pcs quorum update auto_tie_breaker=1')).to.equal('auto_tie_breaker=1');
  });

  it('has the timers and quorum options of the setup', () => {
    expect(optionsAfter(`${setUp} totem token=8000 quorum wait_for_all=0`)).to.equal(
      'wait_for_all=0 two_node=1 totem.token=8000',
    );
  });

  it('is unknown after a command that pcs refuses', () => {
    expect(optionsAfter(setUp, 'pcs quorum device add model net host=oak')).to.equal(undefined);
    expect(optionsAfter(setUp, add, add)).to.equal(undefined);
    expect(optionsAfter(setUp, add.replace('net', 'disk'))).to.equal(undefined);
  });
});
