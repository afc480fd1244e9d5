#!/bin/sh
# A unit of systemd as a resource of heartbeat.
for action; do :; done
case "$action" in
start) systemctl start __unit__ && logger -t __unit__ -p local0.info 'info: unit serving' ;;
stop) systemctl stop __unit__ ;;
status) if systemctl is-active --quiet __unit__; then echo running; else echo stopped && exit 3; fi ;;
*) exit 1 ;;
esac
