#!/bin/sh
# One call commits one row. All clients share the database, so they depend on the file locks of NFS.
exec sqlite3 -bail -cmd '.timeout 200000' "$LAB_DIRECTORY/calls.db" "
  BEGIN IMMEDIATE;
  CREATE TABLE IF NOT EXISTS calls (client TEXT, call INTEGER);
  INSERT INTO calls VALUES ('$LAB_CLIENT', $LAB_CALL);
  COMMIT;"
