targets: ['app:/mnt/shared']
# All five bricks of the two volumes are connected, with no entries left to heal.
healthy: >-
  [ "$(for n in 2 3; do gluster volume heal replica$n info; done | grep -cx 'Number of entries: 0')" = 5 ]
