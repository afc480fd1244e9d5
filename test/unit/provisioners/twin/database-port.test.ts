import { expect } from 'chai';
import { databasePort } from '../../../../provisioners/twin/services/database-servers.ts';

describe('the port of a database', () => {
  for (const [type, name, value, port] of [
    ['pgsql', 'start_opt', '-p 5433', 5433],
    ['pgsql', 'start_opt', '-p5433', 5433],
    ['pgsql', 'start_opt', '-c max_connections=50 -c port=5433', 5433],
    ['pgsql', 'start_opt', '-N 50', 5432],
    ['mysql', 'additional_parameters', '--extra-port=1 --port=3307', 3307],
    ['mysql', 'additional_parameters', '-P 3307', 3307],
    ['mysql', 'additional_parameters', '--report-port=1', 3306],
  ] as const)
    it(`is ${port} for ${type} with ${value}`, () => {
      const resource = { type, agent: `ocf:heartbeat:${type}`, params: [{ name, value }] };
      expect(databasePort(resource as never)).to.equal(port);
    });
});
