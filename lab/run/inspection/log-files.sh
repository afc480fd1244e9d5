# Prints the paths of the log files that applications write themselves, the newest first. The logs of the system and of
# the cluster manager are left out, because lab has their lines already.
disks=$(sed -n 's|^/dev/[^ ]* \(/[^ ][^ ]*\) .*|\1|p' /proc/mounts)
{
  find /var/log -xdev -type f -size +0 -printf '%T@ %p\n'
  # shellcheck disable=SC2086
  find /opt /root /run /srv /tmp /var/lib /var/tmp $disks -xdev -maxdepth 3 -type f -size +0 \
    \( -name '*.log' -o -name '*.err' -o -name '*.out' \) -printf '%T@ %p\n'
} 2>/dev/null | sort -rn | uniq | cut -d ' ' -f 2- | grep -Ev \
  -e '^/var/log/(syslog|messages|debug|ha[.-](log|debug)|(kern|daemon|user|auth|cron|mail|dpkg|alternatives|bootstrap|lab-cluster)\.log)' \
  -e '^/var/log/((apt|journal|pacemaker|corosync|cluster|chrony)/|[bw]tmp|lastlog|faillog)|access|\.gz$' | head -n 20
