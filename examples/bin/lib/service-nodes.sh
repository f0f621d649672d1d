# What wallet and billing share: their options, and the settings of a node; not a program of its own.
# The script defines the function "usage", and then reads this file with its own arguments.
. "$bin/lib/three-nodes.sh"

service="$(basename "$(readlink -f "$0")")"
data="$project/data/$service"
fresh=no
only=
port=2551
http=8081
admin=8551
while [ $# -gt 0 ]; do
  case "$1" in
    -h | --help) usage; exit 0 ;;
    --fresh) fresh=yes; shift; continue ;;
    --data-dir | --node | --port | --http-port | --admin-port) [ -n "${2:-}" ] || fail "$1 needs a value" ;;
    *) usage >&2; fail "'$1' is not an argument of $service" ;;
  esac
  case "$1" in
    --data-dir) data="$2" ;;
    --node) only="$2" ;;
    --port) port="$2" ;;
    --http-port) http="$2" ;;
    --admin-port) admin="$2" ;;
  esac
  shift 2
done
check_port_numbers "$port" "$http" "$admin"
[ -z "$only" ] || [ "$fresh" = no ] || fail "--fresh concerns all three nodes, so it cannot be combined with --node"

# Sets the array $settings and the JVM's options for the node $only. The argument names the valid nodes.
prepare_node() {
  [[ $only = [123] ]] || fail "--node is '$only', but must be $1"
  choose_bootstrap
  resources="$project/examples/wallet/src/main/resources"
  settings=("-Draft-actors.node.node-id=n$only" "-Draft-actors.node.bootstrap=$bootstrap"
    "-Dpekko.remote.artery.canonical.port=$((port + only - 1))" "-Dhttp-port=$((http + only - 1))"
    "-Draft-actors.admin.server.port=$((admin + only - 1))"
    "-Draft-actors.persistence.rocksdb.store.directory=$data/n$only"
    "-Dlogback.configurationFile=$resources/logback.xml")
  for i in 0 1 2; do settings+=("-Draft-actors.node.initial-nodes.$i=n$((i + 1))@$host:$((port + i))"); done
  options_file="$project/examples/wallet/jvm.options"
  JAVA_OPTS="-Xmx1g ${JAVA_OPTS:-}"
}

set_node() {
  node=("$bin/$service" --node "$1" --data-dir "$data" --port "$port" --http-port "$http" --admin-port "$admin")
}

# The service listens only when it is ready.
is_ready() {
  is_open "$1"
}
