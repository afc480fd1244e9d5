#!/bin/sh
# NFS server as a resource of heartbeat: start, stop, status.
say() {
	logger -t nfs-kernel-server -p local0.info "info: nfs-kernel-server $1"
}

case "$1" in
start)
	systemctl start nfs-server.service || exit 1
	say serving
	;;
stop)
	__stop__
	say stopped
	;;
status)
	threads=0
	[ -r /proc/fs/nfsd/threads ] && read -r threads </proc/fs/nfsd/threads
	if [ "$threads" -gt 0 ]; then
		echo running
	else
		echo stopped
		exit 3
	fi
	;;
*)
	echo "usage: $0 start|stop|status" >&2
	exit 1
	;;
esac
exit 0
