<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="night-20261122T010000Z" tests="12" failures="2" errors="1" time="3344.000">
  <testsuite name="heartbeat-sarge" tests="4" failures="1" errors="0" time="1216.000" skipped="0" timestamp="2026-11-22T01:00:00">
    <properties>
      <property name="night" value="night-20261122T010000Z"/>
      <property name="verdict" value="regressed"/>
      <property name="hostClass" value="tcg / AMD EPYC 7763, 2 cores / 2 cores"/>
      <property name="provider" value="qemu"/>
      <property name="seed" value="7"/>
    </properties>
    <testcase name="hard-halt" classname="heartbeat-sarge" time="304.000">
      <failure type="slower" message="the median stall is 77.2 s, before it was 61.2 s (20 runs): 26.1 % more">median stall 77.2 s, was 61.2 s (+16.0 s, +26 %)
slower: the median stall is 77.2 s, before it was 61.2 s (20 runs): 26.1 % more
outside prediction: run 2 is above its predicted band of 55 to 72 s
largest change: detect failure, 10.2 s -&#62; 27.1 s (deadtime=30)
changed: setting deadtime: 10 -&#62; 30
changed: package drbd-utils on nfs01: 9.15.0-1 -&#62; 9.22.0-1</failure>
      <system-out>verdict: regressed; median stall 77.2 s, was 61.2 s (+16.0 s, +26 %)
2 of 2 runs passed
regression, slower: the median stall is 77.2 s, before it was 61.2 s (20 runs): 26.1 % more
notice, outside prediction: run 2 is above its predicted band of 55 to 72 s
run 1 (20261122T010000Z-heartbeat-sarge-hard-halt-0): pass, stall 76.9 s
run 2 (20261122T010010Z-heartbeat-sarge-hard-halt-1): pass, stall 77.5 s</system-out>
    </testcase>
    <testcase name="link-cut" classname="heartbeat-sarge" time="304.000">
      <system-out>verdict: unchanged; median stall 34.4 s, was 34.1 s (+341 ms, +1 %)
2 of 2 runs passed
run 1 (20261122T010000Z-heartbeat-sarge-link-cut-0): pass, stall 34.1 s
run 2 (20261122T010010Z-heartbeat-sarge-link-cut-1): pass, stall 34.8 s</system-out>
    </testcase>
    <testcase name="link-flap" classname="heartbeat-sarge" time="304.000">
      <system-out>verdict: unchanged; median stall 18.9 s, was 18.7 s (+187 ms, +1 %)
2 of 2 runs passed
run 1 (20261122T010000Z-heartbeat-sarge-link-flap-0): pass, stall 18.7 s
run 2 (20261122T010010Z-heartbeat-sarge-link-flap-1): pass, stall 19.1 s</system-out>
    </testcase>
    <testcase name="kill-nfsd" classname="heartbeat-sarge" time="304.000">
      <system-out>verdict: unchanged; median stall 4.2 s, was 4.2 s (+42 ms, +1 %)
2 of 2 runs passed
run 1 (20261122T010000Z-heartbeat-sarge-kill-nfsd-0): pass, stall 4.2 s
run 2 (20261122T010010Z-heartbeat-sarge-kill-nfsd-1): pass, stall 4.3 s</system-out>
    </testcase>
  </testsuite>
  <testsuite name="pacemaker-centos7" tests="4" failures="1" errors="0" time="1216.000" skipped="0" timestamp="2026-11-22T01:00:00">
    <properties>
      <property name="night" value="night-20261122T010000Z"/>
      <property name="verdict" value="regressed"/>
      <property name="hostClass" value="tcg / AMD EPYC 7763, 2 cores / 2 cores"/>
      <property name="provider" value="qemu"/>
      <property name="seed" value="7"/>
    </properties>
    <testcase name="hard-halt" classname="pacemaker-centos7" time="304.000">
      <system-out>verdict: unchanged; median stall 44.8 s, was 44.4 s (+444 ms, +1 %)
2 of 2 runs passed
run 1 (20261122T010000Z-pacemaker-centos7-hard-halt-0): pass, stall 44.4 s
run 2 (20261122T010010Z-pacemaker-centos7-hard-halt-1): pass, stall 45.3 s</system-out>
    </testcase>
    <testcase name="link-cut" classname="pacemaker-centos7" time="304.000">
      <failure type="lost-write" message="3 acknowledged writes were lost in 1 of 2 runs; none in 20 runs before">median stall 52.8 s, was 52.3 s (+523 ms, +1 %)
lost writes: 3 acknowledged writes were lost in 1 of 2 runs; none in 20 runs before
new error: EROFS was seen 12 times in 1 of 2 runs; never before
changed: package drbd-utils on nfs01: 9.15.0-1 -&#62; 9.22.0-1</failure>
      <system-out>verdict: regressed; median stall 52.8 s, was 52.3 s (+523 ms, +1 %)
1 of 2 runs passed
regression, lost writes: 3 acknowledged writes were lost in 1 of 2 runs; none in 20 runs before
regression, new error: EROFS was seen 12 times in 1 of 2 runs; never before
run 1 (20261122T010000Z-pacemaker-centos7-link-cut-0): fail, stall 52.3 s, errors EROFS 12
run 2 (20261122T010010Z-pacemaker-centos7-link-cut-1): pass, stall 53.4 s</system-out>
    </testcase>
    <testcase name="link-flap" classname="pacemaker-centos7" time="304.000">
      <system-out>verdict: improved; median stall 15.3 s, was 21.5 s (-6.3 s, -29 %)
2 of 2 runs passed
improvement, faster: the median stall is 15.3 s, before it was 21.5 s (20 runs): 29.1 % less
run 1 (20261122T010000Z-pacemaker-centos7-link-flap-0): pass, stall 15.1 s
run 2 (20261122T010010Z-pacemaker-centos7-link-flap-1): pass, stall 15.4 s</system-out>
    </testcase>
    <testcase name="split-brain" classname="pacemaker-centos7" time="304.000">
      <system-out>verdict: unchanged; median stall 30.5 s, was 30.2 s (+302 ms, +1 %)
0 of 2 runs passed
run 1 (20261122T010000Z-pacemaker-centos7-split-brain-0): fail, stall 30.2 s
run 2 (20261122T010010Z-pacemaker-centos7-split-brain-1): fail, stall 30.8 s</system-out>
    </testcase>
  </testsuite>
  <testsuite name="heartbeat-etch-apache+serial" tests="4" failures="0" errors="1" time="912.000" skipped="1" timestamp="2026-11-22T01:00:00">
    <properties>
      <property name="night" value="night-20261122T010000Z"/>
      <property name="verdict" value="regressed"/>
      <property name="hostClass" value="tcg / AMD EPYC 7763, 2 cores / 2 cores"/>
      <property name="provider" value="qemu"/>
      <property name="seed" value="7"/>
    </properties>
    <testcase name="hard-halt" classname="heartbeat-etch-apache+serial" time="304.000">
      <system-out>verdict: first night; median stall 12.6 s, no earlier runs to compare with
2 of 2 runs passed
run 1 (20261122T010000Z-heartbeat-etch-apache-hard-haltserial-0): pass, stall 12.2 s
run 2 (20261122T010010Z-heartbeat-etch-apache-hard-haltserial-1): pass, stall 12.9 s</system-out>
    </testcase>
    <testcase name="link-cut" classname="heartbeat-etch-apache+serial" time="152.000">
      <error type="infrastructure" message="no run could be measured">no run could be measured
run 1: the fabric ended while the scenario ran
run 1, attempt 2: its record is missing</error>
      <system-out>verdict: unknown; no stall measured
notice, not judged: no run could be measured
run 1 (20261122T011000Z-heartbeat-etch-apache-link-cut-broken-0): unknown, not measured: the fabric ended while the scenario ran
run 1, attempt 2 (20261122T011010Z-heartbeat-etch-apache-link-cut-broken-1): unknown, not measured: its record is missing</system-out>
    </testcase>
    <testcase name="link-flap" classname="heartbeat-etch-apache+serial" time="0.000">
      <skipped>the budget of 4 h was used up</skipped>
      <system-out>verdict: not run; no stall measured
notice, not run: left out
skipped, 2 runs: the budget of 4 h was used up</system-out>
    </testcase>
    <testcase name="kill-nfsd" classname="heartbeat-etch-apache+serial" time="456.000">
      <system-out>verdict: unchanged; median stall 3.3 s, was 3.3 s (+33 ms, +1 %)
2 of 2 runs passed
run 1 (20261122T010000Z-heartbeat-etch-apache-kill-nfsdserial-0): pass, stall 3.3 s
run 2 (20261122T010010Z-heartbeat-etch-apache-kill-nfsdserial-1): pass, stall 3.4 s
run 3 (20261122T011000Z-heartbeat-etch-apache-kill-nfsd-broken-0): unknown, not measured: the host was too busy: 4.1 s without a turn</system-out>
    </testcase>
  </testsuite>
</testsuites>
