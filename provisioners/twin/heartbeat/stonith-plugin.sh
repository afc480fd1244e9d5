#!/bin/sh
# The power switch of the lab as an external STONITH plugin of heartbeat. Its one argument is the name of the other server in the lab.
case "$1" in
gethosts) echo __peer__ ;;
on | off) exec /usr/sbin/fence_lab -o "$1" -n "${node:?}" --nodename=__peer__ ;;
reset) exec /usr/sbin/fence_lab -o reboot -n "${node:?}" --nodename=__peer__ ;;
status) exec /usr/sbin/fence_lab -o monitor ;;
getconfignames) echo node ;;
getinfo-xml) echo '<parameters><parameter name="node" required="1"><content type="string"/></parameter></parameters>' ;;
getinfo-*) echo 'power switch of the lab' ;;
*) exit 1 ;;
esac
