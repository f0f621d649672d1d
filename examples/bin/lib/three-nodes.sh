# Starts, watches and stops three nodes for kv-cluster, wallet and billing; not a program of its own.
# The script sets $data, $fresh and $http, and defines two functions. "set_node NUMBER BOOTSTRAP" sets the array $node
# to the command line of a node, and "is_ready PORT" tells whether the node with that HTTP port serves.

host=127.0.0.1
pids=()

# Each argument is the first of three consecutive ports.
check_port_numbers() {
  for number in "$@"; do
    if ! [[ $number =~ ^[1-9][0-9]{0,4}$ ]] || [ "$number" -gt 65533 ]; then
      fail "a port is '$number', but must be a number from 1 to 65533"
    fi
  done
}

is_open() {
  (exec 3<>"/dev/tcp/$host/$1") 2>/dev/null
}

alive() {
  kill -0 "$1" 2>/dev/null
}

# The command line of node $1, for a user to type: quoted where a shell needs it.
node_command() {
  set_node "$1" off
  printf '%q ' "${node[@]}"
}

# Checks that nobody uses the data or the three ports from each argument on, and only then obeys --fresh.
prepare_data() {
  mkdir -p "$data"
  data="$(cd "$data" && pwd)"

  # Processes that use the data: this script and its nodes, one a line, while it runs.
  running="$data/running"
  for pid in $(cat "$running" 2>/dev/null); do
    [ "$pid" != $$ ] || continue
    case "$(ps -p "$pid" -o args= 2>/dev/null || tr '\0' ' ' 2>/dev/null <"/proc/$pid/cmdline")" in
      *kv-cluster* | *KvNode* | *[wW]allet* | *billing*) fail "a cluster with its data in $data is running (process $pid): stop it first, with Ctrl-C or 'kill $pid'" ;;
    esac
  done
  for first in "$@"; do
    for number in "$first" $((first + 1)) $((first + 2)); do
      ! is_open "$number" || fail "port $number is in use, perhaps by another cluster: stop that, or choose other ports (see --help)"
    done
  done
  if [ "$fresh" = yes ]; then rm -rf "$data"/created "$data"/n[123] "$data"/n[123]-snapshots "$data"/n[123]-restored; fi
}

# Once a cluster was ready here, no other one begins unasked: by --fresh, or by a backup that was restored.
choose_bootstrap() {
  bootstrap=on
  if [ -e "$data/created" ] && [ ! -e "$data/n1-restored" ] && [ ! -e "$data/n1/restored" ]; then bootstrap=off; fi
}

stop() {
  trap - EXIT INT TERM HUP
  if [ "${#pids[@]}" -gt 0 ]; then
    echo "Stopping the nodes ..."
    for pid in "${pids[@]}"; do kill -TERM "$pid" 2>/dev/null || true; done
    for pid in "${pids[@]}"; do wait "$pid" 2>/dev/null || true; done
    rm -f "$running"
    echo "Stopped. The data stays in $data"
  fi
}
# Starts the nodes, and waits at most $1 seconds until all are ready.
start_nodes() {
  trap stop EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP

  choose_bootstrap
  for i in 1 2 3; do
    set_node "$i" "$bootstrap"
    # Started in the background, they ignore the terminal's Ctrl-C: only stop tells them.
    "${node[@]}" </dev/null >>"$data/n$i.log" 2>&1 &
    pids+=($!)
  done
  printf '%s\n' $$ "${pids[@]}" >"$running"

  echo "Starting three nodes; their data and logs are in $data"
  patience="$1"
  deadline=$((SECONDS + patience))
  for i in 1 2 3; do
    until is_ready $((http + i - 1)); do
      for j in 1 2 3; do
        if ! alive "${pids[$((j - 1))]}"; then
          tail -n 5 "$data/n$j.log" >&2
          fail "node n$j has ended; its log is $data/n$j.log"
        fi
      done
      [ "$SECONDS" -lt "$deadline" ] || fail "node n$i was not ready within $patience s; its log is $data/n$i.log"
      sleep 0.2
    done
  done

  touch "$data/created"
}

# Tells how to start a node again that has ended. Never returns.
watch_nodes() {
  echo "Ctrl-C stops all three."

  gone=" "
  # Without the shell's own words about a killed node, which show no more than the line of this script.
  while :; do
    for i in 1 2 3; do
      if ! alive "${pids[$((i - 1))]}"; then
        case "$gone" in
          *" $i "*) ;;
          *)
            gone="$gone$i "
            echo
            echo "Node n$i has ended. To start it again, in another terminal:"
            echo "  $(node_command "$i")"
            ;;
        esac
      fi
    done
    [ -z "${admin:-}" ] || write_status_link "$admin" "$data/status.html" || true
    sleep 1
  done 2>/dev/null
}
