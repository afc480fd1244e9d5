<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="lab scenario" tests="4" failures="1" errors="1" time="608.000">
  <testsuite name="heartbeat-sarge" tests="3" failures="1" errors="0" time="456.000" skipped="0" timestamp="2026-03-02T21:14:07">
    <testcase name="hard-halt, run 1 of 2" classname="heartbeat-sarge" time="152.000">
      <system-out>Writes stall for up to 28.4 s when nfs01 is halted and 12.0 s when it comes back. No data was lost. The limit for the 28.4 s stall is 45.0 s, calculated from the settings and the scenario.
longest stall: 28.4 s in failover
run: run-1
run-1/report.html</system-out>
    </testcase>
    <testcase name="hard-halt, run 2 of 2" classname="heartbeat-sarge" time="152.000">
      <system-out>Writes stall for up to 28.4 s when nfs01 is halted and 12.0 s when it comes back. No data was lost. The limit for the 28.4 s stall is 45.0 s, calculated from the settings and the scenario.
longest stall: 28.4 s in failover
run: run-2
run-2/report.html</system-out>
    </testcase>
    <testcase name="power-cut" classname="heartbeat-sarge" time="152.000">
      <failure type="no-acknowledged-write-lost" message="no-acknowledged-write-lost: fail, of the 1515 acknowledged writes of sv01, replica nfs01 misses 3 and finds 1 damaged (61, 62, 63, 64 ...)">no-acknowledged-write-lost: fail, of the 1515 acknowledged writes of sv01, replica nfs01 misses 3 and finds 1 damaged (61, 62, 63, 64 ...)</failure>
      <system-out>3 acknowledged writes were lost, and 1 acknowledged write was damaged; lab does not know why. Writes stall for 28.4 s when nfs01 is halted; the longest part is the phase “start service”, which depends on nfs.graceTime=10. Writes also stall for 12.0 s when nfs01 comes back. The limit for the 28.4 s stall is 45.0 s, calculated from the settings and the scenario.
longest stall: 28.4 s in failover
run: run-3
run-3/report.html</system-out>
    </testcase>
  </testsuite>
  <testsuite name="pacemaker-centos7" tests="1" failures="0" errors="1" time="152.000" skipped="0" timestamp="2026-03-02T21:14:07">
    <testcase name="hard-halt" classname="pacemaker-centos7" time="152.000">
      <error type="infrastructure" message="qemu of nfs02 ended">qemu of nfs02 ended</error>
      <system-out>The run could not be judged: qemu of nfs02 ended
longest stall: –
run: run-4
run-4/report.html</system-out>
    </testcase>
  </testsuite>
</testsuites>
