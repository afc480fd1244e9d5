if systemctl cat nfsdcld.service >/dev/null 2>&1 && [ ! -e /etc/ha.d/resource.d/nfs-kernel-server ]; then
cat >/etc/ha.d/resource.d/nfs-kernel-server <<'END'
__script__
END
chmod 755 /etc/ha.d/resource.d/nfs-kernel-server
fi
