import { expect } from 'chai';
import { explain } from '../../../../reports/run/explain.ts';
import { explanationAsJson } from '../../../../reports/run/explain/json.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';

describe('the JSON of lab explain', () => {
  it('has each change as one flat object, with its option and its trial', () => {
    const record = parseRecord(keptRecord('schema-2-hard-halt'), 'hard-halt');
    expect(explanationAsJson(explain(record))).to.nested.include({
      'changes[0].option': "--set 'nfs.mountOptions=hard,proto=tcp,timeo=100'",
      'changes[0].setting': 'timeo',
      'changes[0].from': '600',
      'changes[0].to': '100',
      'changes[0].source': 'nfs(5), timeo',
      'changes[0].trial.scenario': 'crash-in-a-write',
      prevention: '',
    });
  });
});
