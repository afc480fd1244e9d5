import { expect } from 'chai';
import { inFolder } from '../run-lab.ts';
import { measure, type Answer } from './web-server.ts';

describe('lab measure on a web server that loses requests', function () {
  this.timeout(90_000);

  it('fails if 1 of 20 requests keeps failing', () =>
    inFolder(async (folder) => {
      const flaky: Answer = (n) => (n % 20 === 0 ? 503 : 200);
      const { exitCode, record, text } = await measure(folder, () => 200, flaky, 5);
      expect(exitCode, text).to.equal(1);
      expect(record.windows.flatMap(({ stalls }) => stalls.map(({ open }) => open))).to.deep.equal([true]);
      expect(text).to.contain('local worked on and off').and.contain('HTTP503');
    }));

  it('passes a clean failover of one that answers 204 and 401, and sends no burst afterwards', () =>
    inFolder(async (folder) => {
      const healthy: Answer = (n) => (n % 2 === 0 ? 204 : 401);
      const failover: Answer = (n, request) => (n === 0 ? undefined : healthy(n, request));
      const { exitCode, record, text } = await measure(folder, healthy, failover, 5);
      const [client] = record.clients;
      expect(client?.errors).to.deep.equal({ ETIMEDOUT: 1 });
      expect(client?.healthyStatuses).to.deep.equal([204, 401]);
      expect(record.stallSeconds).to.be.closeTo(2, 1);
      // A busy host can make the verdict unknown.
      expect(exitCode, text).to.equal(record.verdict === 'unknown' ? 2 : 0);
      const { dueMs = [], endMs = [] } = client?.samples ?? {};
      expect(dueMs.filter((due, n) => due < (endMs[n - 1] ?? 0) - 50)).to.deep.equal([]);
    }));
});
