# Keeps the clock of a machine of a user's Vagrant project behind the real time through reboots.
#
#     hold      keeps the time services from starting at a boot
#     boot      sets the clock back; no service runs yet
#     release   ends `hold`
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
lag_seconds='__lagSeconds__'
whole_lag_seconds=${lag_seconds%.*}
# What the clock showed when lab wrote this file.
written='__writtenSeconds__'
services='__services__'
units=/etc/systemd/system

case $1 in
  hold)
    for service in $services; do
      mkdir -p "$units/$service.d"
      printf '[Unit]\nConditionPathExists=!%s\n' "$0" >"$units/$service.d/lab-clock.conf"
      sync "$units/$service.d/lab-clock.conf" "$units/$service.d" "$units"
    done
    # After a power cut, the hardware clock has the real time. It must have that after a reboot too, but some
    # hypervisors stop it with the machine.
    real=$(($(date +%s) + whole_lag_seconds))
    hardware=$(cat /sys/class/rtc/rtc0/since_epoch 2>/dev/null) || hardware=$real
    [ $((real - hardware)) -le 3 ] || hwclock --set --date "@$real" --utc --noadjfile 2>/dev/null || true
    ;;
  boot)
    # A clock that would go back to before this file was written is behind already.
    [ $(($(date +%s) - whole_lag_seconds)) -lt "$written" ] || date -s "$lag_seconds seconds ago" >/dev/null
    ;;
  release)
    for service in $services; do
      rm -f "$units/$service.d/lab-clock.conf"
      rmdir "$units/$service.d" 2>/dev/null || true
    done
    ;;
esac
