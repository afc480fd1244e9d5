import { expect } from 'chai';
import { withErrorLog } from '../../../../provisioners/twin/keepalived/script-log.ts';

describe("the log of keepalived's scripts", () => {
  for (const first of ['#!/bin/sh', '#!/bin/bash -e', '#! /usr/bin/env bash'])
    it(`is opened in the second line, after ${first}`, () => {
      const lines = withErrorLog(`${first}\nset -e\nmount /srv\n`).split('\n');
      expect([lines[0], lines[2]]).to.deep.equal([first, 'mount /srv']);
      expect(lines[1]).to.match(/exec 2>>\/var\/log\/keepalived-scripts\.log; set -e$/);
    });

  it('is not opened in another language', () => {
    for (const script of ['#!/usr/bin/python3\nprint()\n', '#!/usr/bin/fish\nls\n', 'ls\n'])
      expect(withErrorLog(script)).to.equal(script);
  });
});
