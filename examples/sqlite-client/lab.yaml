# Run in this folder: lab scenario hard-halt
stack: pacemaker-nfs
settings:
  client:
    command: ./insert.sh
    verify: ./verify.sh
    files: [insert.sh, verify.sh]
    packages: [sqlite3]
