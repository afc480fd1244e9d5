# Without RemainAfterExit, systemd stops heartbeat when it restarts itself.
if [ -d /run/systemd/system ]; then
  mkdir -p /etc/systemd/system/heartbeat.service.d
  printf '[Service]\nRemainAfterExit=yes\n' >/etc/systemd/system/heartbeat.service.d/lab.conf
  systemctl daemon-reload
fi
