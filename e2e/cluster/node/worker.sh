#!/bin/bash
# What can happen to node2 or node3. Run it through `cluster.sh node`. Dropped packets vanish without a response.
#   worker.sh NODE run COMMAND...   in its namespaces
#   worker.sh NODE lose             drops all of its packets, and freezes its processes, as in a paused virtual machine
#   worker.sh NODE block PORT       drops its packets and those of its pods, from and to that TCP port
#   worker.sh NODE restore          undoes both
set -eu
[ "$(hostname)" = node1 ] && [ -f "$STATE/${1:-}/pid" ] || { sed -n '2,6s/^# //p' "$0"; exit 2; }
init=$(cat "$STATE/$1/pid")
enter() { nsenter --target "$init" --mount --net --uts "$@"; }
rule() { enter iptables --wait --table mangle "$@"; }
drop() { rule -A PREROUTING -i eth0 "$@" -j DROP; rule -A POSTROUTING -o eth0 "$@" -j DROP; }
# The parent comes first, so that it starts no child unnoticed. A process may exit meanwhile.
signal_tree() {
  kill "-$1" "$2" 2>/dev/null || return 0
  local child; for child in $(cat "/proc/$2"/task/*/children 2>/dev/null); do signal_tree "$1" "$child"; done
}

case $2 in
run) shift 2; enter "$@" ;;
lose) drop; signal_tree STOP "$init" ;;
block) drop -p tcp --dport "$3"; drop -p tcp --sport "$3" ;;
restore) rule -F PREROUTING; rule -F POSTROUTING; signal_tree CONT "$init" ;;
esac
