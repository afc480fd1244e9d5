targets: ['app:/mnt/shared']
# This server's distributed brick runs, and all three replicated bricks are connected with no entries left to heal.
healthy: >-
  pgrep -f '^/usr/sbin/glusterfsd .*/distributed' &&
  [ "$(gluster volume heal replicated info | grep -cx 'Number of entries: 0')" = 3 ]
