import { expect } from 'chai';
import { scriptOfTasks, variablesOf } from '../../../lab/own-cluster/input/ansible.ts';
import { readScript } from '../../../lab/own-cluster/shell/read-script.ts';

function commandsOf(tasks: string, defaults = ''): string[] {
  const script = scriptOfTasks(tasks, variablesOf(new Map([['defaults/main.yml', defaults]])));
  return readScript(script).commands.map(
    ({ line, words }) => `${line}: ${words.map(({ text }) => text).join(' ')}`,
  );
}

describe('the default of a role', () => {
  const valueBeside = (files: Record<string, string>) =>
    variablesOf(new Map(Object.entries({ 'roles/a/defaults/main.yml': 'vip: one', ...files }))).get('vip');

  const overrides = {
    'a play': { 'site.yml': '- hosts: all\n  vars:\n    vip: two' },
    'a parameter of the role': { 'site.yml': '- hosts: all\n  roles: [{ role: a, vip: "{{ other }}" }]' },
    'an inventory': { production: '[lb]\nash\n[lb:vars]\nvip=two' },
    'a host': { 'host_vars/ash': 'vip: two' },
    'two groups': { 'group_vars/east.yml': 'vip: two', 'group_vars/west.yml': 'vip: three' },
    'the command line': { 'run.sh': 'ansible-playbook site.yml -e vip=two' },
  };
  for (const [what, files] of Object.entries(overrides))
    it(`is unknown beside a value in ${what}`, () => {
      expect(valueBeside(files)).to.equal(undefined);
    });

  it('gives way to the only group, but not to notes or to a task that passes it on', () => {
    expect(valueBeside({ 'group_vars/all.yml': 'vip: two' })).to.equal('two');
    expect(valueBeside({ 'README.md': 'ansible-playbook -e vip=two' })).to.equal('one');
    expect(valueBeside({ 'site.yml': '- command: pcs resource update a vip={{ vip }}' })).to.equal('one');
  });
});

describe('the commands of Ansible tasks', () => {
  it('include folded and literal items of a loop', () => {
    const tasks = `- command: "{{ item }}"
  loop:
    - >
      pcs resource create a
      Dummy
    - |
      pcs resource create b
        Dummy
    - pcs status`;
    expect(commandsOf(tasks)).to.deep.equal([
      '1: pcs resource create a Dummy',
      '1: pcs resource create b Dummy',
      '1: pcs status',
    ]);
  });

  it('include a loop of crmsh, with its own name for the item', () => {
    const tasks = `- ansible.builtin.shell: |
    crm configure primitive {{ one.id }} \\
      {{ one.agent }}
    crm status
  with_items: "{{ wanted }}"
  loop_control: { loop_var: one }`;
    const defaults = 'wanted:\n  - id: a\n    agent: >\n      Dummy\n  - { id: b, agent: Delay }';
    expect(commandsOf(tasks, defaults)).to.deep.equal([
      '2: crm configure primitive a Dummy',
      '2: crm status',
      '2: crm configure primitive b Delay',
      '2: crm status',
    ]);
  });

  it("use the variables of the play in place of the role's defaults", () => {
    const play = `- hosts: all
  vars: { name: web, steps: [{ cmd: pcs status }] }
  tasks:
    - command: "{{ item.cmd }}"
      loop: "{{ steps }}"
    - command:
        argv: [pcs, resource, create, "{{ name }}", Dummy]`;
    expect(commandsOf(play, 'name: other\nsteps: [a, b]')).to.deep.equal([
      '4: pcs status',
      '7: pcs resource create web Dummy',
    ]);
  });

  it('include every item of a long list', () => {
    const names = Array.from({ length: 120 }, (_, n) => `r${n}`);
    const tasks = '- command: pcs resource enable {{ item }}\n  loop: "{{ all }}"';
    expect(commandsOf(tasks, `all: [${names.join()}]`)).to.deep.equal(
      names.map((name) => `1: pcs resource enable ${name}`),
    );
  });

  it('keep the placeholder of a list that is unknown', () => {
    const tasks = '- command: pcs resource enable {{ item }}\n  loop: "{{ groups.all | sort }}"';
    expect(commandsOf(tasks)).to.deep.equal(['1: pcs resource enable {{ item }}']);
  });
});
