export const shellFunctions = '/etc/ha.d/shellfuncs';

/** Lets heartbeat's scripts send each message in one write, so that messages cannot interleave. */
export const messageWritesEdit = `sed -i 's/^\\t(echo ">>>"; cat -; echo "<<<").*$/\\tmessage=$(cat); printf ">>>\\\\n%s\\\\n<<<\\\\n" "$message" >>"$HA_FIFO"/' ${shellFunctions}`;
