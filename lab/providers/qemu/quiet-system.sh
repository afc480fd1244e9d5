# Cluster services stay off until a plan enables them. Timers and login prompts that only cost CPU time are masked.
for unit in nfs-server nfs-kernel-server nfs-client.target nfs-blkmap rpcbind rpcbind.socket chrony pacemaker corosync \
            corosync-notifyd heartbeat apache2 apache-htcacheclean opensmtpd mariadb tgt open-iscsi iscsid iscsid.socket; do
  systemctl disable "$unit" >/dev/null 2>&1 || true
done
for unit in getty@tty1.service serial-getty@ttyS0.service apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer \
            e2scrub_reap.service fstrim.timer dpkg-db-backup.timer systemd-pstore.service logrotate.timer man-db.timer \
            systemd-timesyncd.service systemd-random-seed.service grub-common.service systemd-logind.service \
            lvm2-monitor.service systemd-binfmt.service proc-sys-fs-binfmt_misc.automount sys-kernel-tracing.mount \
            sys-fs-fuse-connections.mount systemd-update-utmp.service systemd-update-utmp-runlevel.service; do
  ln -sf /dev/null "/etc/systemd/system/$unit"
done
