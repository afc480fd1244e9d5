import { expect } from 'chai';
import { UsageError } from '../../../../lab/util/errors.ts';
import { parseFenceRequest, requestId } from '../../../../lab/machines/fabric/fence-request.ts';

describe('a request on the fence channel', () => {
  it('is an id, what to do, and with which server', () => {
    expect(parseFenceRequest('a1 list')).to.deep.equal({ id: 'a1', action: 'list' });
    for (const action of ['status', 'off', 'on', 'reboot'])
      expect(parseFenceRequest(`Q7 ${action} nfs01`)).to.deep.equal({ id: 'Q7', action, node: 'nfs01' });
  });

  it('may have the delay of a slow device', () => {
    for (const action of ['off', 'reboot', 'off-on'])
      expect(parseFenceRequest(`a ${action} nfs01 30`)).to.deep.equal({
        id: 'a',
        action,
        node: 'nfs01',
        delayMs: 30,
      });
  });

  const refused: [string, string][] = [
    ['a1', 'not a request'],
    ['a1 ', 'not a request'],
    ['a1 explode nfs01', 'not a request'],
    ['a1 REBOOT nfs01', 'not a request'],
    ['a1 list nfs01', 'not a request'],
    ['a1 reboot nfs01 now', 'not a request'],
    ['a1 status nfs01 3000', 'not a request'],
    ['a1 off-on nfs01', 'not a request'],
    ['a1 off nfs01 -1', 'not a request'],
    ['a1  reboot nfs01', 'not a request'],
    ['a1 reboot', 'reboot of which server?'],
    ['a1 off ../nfs01', 'off of which server?'],
    ['a1 off nfs01;reboot', 'off of which server?'],
    ['a1 status -nfs01', 'status of which server?'],
    ['-- reboot nfs01', 'not a request'],
    [`a1 status ${'n'.repeat(200)}`, 'not a request'],
  ];
  for (const [line, said] of refused)
    it(`is not ${JSON.stringify(line.slice(0, 40))}`, () => {
      expect(() => parseFenceRequest(line)).to.throw(UsageError, said);
    });

  it('can be answered only when its id can be told', () => {
    expect(requestId('a1 nonsense')).to.equal('a1');
    for (const line of ['', ' a1 list', 'a-1 list', `${'x'.repeat(33)} list`, '\u0000 list'])
      expect(requestId(line), line).to.equal(undefined);
  });
});
