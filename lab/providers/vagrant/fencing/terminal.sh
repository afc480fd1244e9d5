# Makes the fence device a link to the terminal of this SSH session, so that the fence agent talks to the host. An old
# session may end after a new one has begun, so each removes only its own link.
stty raw -echo
own=$(tty)
trap '[ "$(readlink __device__)" != "$own" ] || rm __device__' EXIT
trap 'exit' HUP
mkdir -p "$(dirname __device__)"
ln -sfn "$own" __device__
sleep infinity
