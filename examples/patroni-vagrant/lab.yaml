targets: ['app:postgres://app@db1,db2,db3/shop?target_session_attrs=read-write']
# A server is healthy if it is the leader, or a replica that streams and has caught up.
healthy: >-
  curl -fs 127.0.0.1:8008/primary ||
  { curl -fs '127.0.0.1:8008/replica?lag=1MB' &&
  sudo -iu postgres psql -Atc 'SELECT status FROM pg_stat_wal_receiver' | grep -x streaming; }
