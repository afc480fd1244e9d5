# While the init script is executable, the agent starts statd outside systemd. After the chmod, it checks the
# systemd unit instead. The monitor and the stop would then fail, and Pacemaker would fence the active server.
# The unit starts without its dependencies, so that sm-notify does not report a reboot to the clients.
if [ -d /run/systemd/system ] && [ -e /etc/init.d/nfs-kernel-server ]; then
  chmod 644 /etc/init.d/nfs-kernel-server
  if ! systemctl is-active --quiet rpc-statd && pkill -x rpc.statd; then
    timeout 10 sh -c 'while pgrep -x rpc.statd >/dev/null; do sleep 0.2; done'
    systemctl start --job-mode=ignore-dependencies rpc-statd
  fi
fi
