#!/bin/sh
# Stands in for a resource that the twin does not have. It only remembers whether it was started.
mark=/run/lab-resource-${0##*/}
for action; do :; done
case "$action" in
start) : >"$mark" ;;
stop) rm -f "$mark" ;;
status) if [ -e "$mark" ]; then echo running; else echo stopped && exit 3; fi ;;
*) exit 1 ;;
esac
