# Shared by the scripts of examples/bin and examples/tools/bin; not a program of its own.

# The programs' folder and the project's, wherever the caller stands.
bin="$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)"
project="$(cd "$bin/../.." && pwd)"
tools_bin="$project/examples/tools/bin"
# The module with the programs, the modules that they are built from, and further options for Maven.
own_module=examples
target="$project/$own_module/target"
modules=(raft-actors raft-persistence-rocksdb raft-cluster-bridge raft-cluster-bridge/admin raft-cluster-bridge/http raft-cluster-bridge/metrics raft-cluster-bridge/s3 raft-actors/state examples examples/tools)
build_options=()
builder=kv-cluster # the script that builds them
more_jars=
options_file="$bin/lib/java-options"
java_found=
# The JVM options that every node needs, as a list of words.
required_options="$(grep '^-' "$project/examples/deploy/jvm.options" | tr -s '\r\n' ' ')"
# Those of them that every program needs, because they allow the native code of RocksDB and Pekko's use of Unsafe.
permissions="$(grep '^--' "$project/examples/deploy/jvm.options" | tr -s '\r\n' ' ')"

fail() {
  echo "$(basename "$0"): $*" >&2
  exit 1
}

# Prints the file with the token of this user's server for operators at the port $1.
token_file() {
  local file
  for file in /tmp/raft-actors-*/"127.0.0.1-$1.token"; do
    if [ -O "${file%/*}" ] && [ ! -L "${file%/*}" ] && [ -f "$file" ]; then echo "$file"; fi
  done
}

# Writes the file $2, which forwards a browser to the status page at the port $1, and hands it the token.
# Only this user can read the file, so a link to it holds no secret. Each start of a node makes a new token.
write_status_link() {
  local file page
  file="$(token_file "$1")"
  [ -n "$file" ] && [ ! "$2" -nt "$file" ] || return 0
  page="http://127.0.0.1:$1/#token=$(cat "$file")" || return 0
  rm -f "$2"
  (umask 077 && set -C && printf '<!DOCTYPE html>\n<meta http-equiv="refresh" content="0; url=%s">\n<a href="%s">Status page</a>\n' "$page" "$page" >"$2")
}

# Prints the link to the file with the absolute path $1.
file_link() {
  printf 'file://%s\n' "$1" | sed 's/%/%25/g; s/ /%20/g; s/#/%23/g; s/?/%3F/g'
}

# Sets $java to a Java of at least 25, and $java_build to its exact version.
find_java() {
  [ -z "$java_found" ] || return 0
  java="${JAVA_HOME:+$JAVA_HOME/bin/}java"
  command -v "$java" >/dev/null || fail "there is no Java at '$java': install JDK 25 or set JAVA_HOME"
  local properties version
  properties="$("$java" -XshowSettings:properties -version 2>&1)" || true
  version="$(echo "$properties" | sed -n 's/^ *java\.specification\.version = //p')"
  java_build="$(echo "$properties" | sed -n 's/^ *java\.vm\.version = //p')"
  [ "${version%%.*}" -ge 25 ] 2>/dev/null || fail "'$java' is Java ${version:-of an unknown version}, but 25 or later is needed"
  java_found=yes
}

# The jar with a module's classes, not those with its sources and documentation.
jar_of() {
  ls -t "$project/$1"/target/*.jar 2>/dev/null | grep -v -e '-sources\.jar$' -e '-javadoc\.jar$' | head -n 1
}

# The programs' own jar. Not their folder of classes: the JVM shares only classes of jars between processes.
own_jar() {
  jar_of "$own_module"
}

# With $with_tools, the benchmark and the chaos runner must be built, too.
is_built() {
  [ -z "${with_tools:-}" ] || [ -n "$(jar_of examples/tools)" ] || return 1
  [ -n "$(own_jar)" ] && ls "$target"/lib/raft-cluster-bridge-*.jar >/dev/null 2>&1
}

# True if a jar is missing, or a source is younger than what was built from it, by Maven or by build below.
is_stale() {
  local module jar younger sources
  for module in "${modules[@]}"; do
    jar="$(jar_of "$module")"
    [ -n "$jar" ] || return 0
    younger=(-newer "$jar")
    if [ -e "$target/built" ]; then younger+=(-newer "$target/built"); fi
    sources=("$project/pom.xml" "$project/$module/src/main" "$project/$module/pom.xml")
    [ "$module" != examples ] || sources+=("$project/examples/wallet/src/main")
    [ -z "$(find "${sources[@]}" -type f "${younger[@]}" -print -quit)" ] || return 0
  done
  return 1
}

need_built() {
  is_built || fail "the project is not built yet: run 'mvn -B -Dmaven.test.skip ${build_options[*]+${build_options[*]} }package' in $project, or examples/bin/$builder, which does it"
}

build() {
  command -v mvn >/dev/null || fail "there is no Maven ('mvn') to build the project with: install Maven 3.10 or later"
  echo "Building the project (about a minute, plus any downloads) ..." >&2
  (cd "$project" && mvn -q -B -Punchecked ${build_options[@]+"${build_options[@]}"} package) >&2 || fail "the build failed"
  touch "$target/built"
}

# Builds what is missing or older than its source; with KV_BUILD=never, takes the jars as they are.
build_if_needed() {
  if [ "${KV_BUILD:-}" = never ]; then
    need_built
  elif ! is_built || is_stale; then
    build
  fi
}

# Java decodes arguments and file names by the locale, and loses what that lacks: without one, all but ASCII.
use_utf8() {
  case "$(locale charmap 2>/dev/null)" in
    ANSI_X3.4-1968 | US-ASCII | '') export LC_ALL=C.UTF-8 ;;
  esac
}

# Logback takes a level that it does not know for DEBUG, so the usual spellings are translated here.
translate_log_level() {
  local level
  level="$(printf '%s' "${KV_LOG_LEVEL:-}" | tr -d "[:space:]\"'" | LC_ALL=C tr '[:lower:]' '[:upper:]')"
  case "$level" in
    '') level=INFO ;;
    OFF | ERROR | WARN | INFO | DEBUG | TRACE | ALL) ;;
    NONE) level=OFF ;;
    ERR | SEVERE | FATAL | CRITICAL) level=ERROR ;;
    WARNING) level=WARN ;;
    INFORMATION | NOTICE) level=INFO ;;
    FINE) level=DEBUG ;;
    FINER | FINEST) level=TRACE ;;
    *)
      echo "$(basename "$0"): KV_LOG_LEVEL is '$KV_LOG_LEVEL', but must be OFF, ERROR, WARN, INFO, DEBUG or TRACE. INFO is used." >&2
      level=INFO
      ;;
  esac
  export KV_LOG_LEVEL="$level"
}

# Exports the variables that every node needs, except those that the caller has set.
# The file may have a byte order mark, CRLF, stray blanks, quoted values, and no line end after its last line.
use_required_environment() {
  local name value
  while IFS== read -r name value; do
    [[ $name != [[:upper:]]* ]] || export "$name=${!name:-$value}"
  done <<<"$(LC_ALL=C sed -e $'s/^\xef\xbb\xbf//' -e 's/^[[:space:]]*//; s/[[:space:]]*$//; s/[[:space:]]*=[[:space:]]*/=/; s/"//g' \
    "$project/examples/deploy/jvm.env")"
}

# Replaces this process by a program of the examples. With $with_ca, the program can make certificates.
# With $with_tools, it can be one of examples/tools. Their jars and $more_jars come last, because the JVM uses the
# archive of classes only if the class path begins like that of a node.
run_program() {
  use_required_environment
  use_utf8
  [ -z "${KV_LOG_LEVEL+set}" ] || translate_log_level
  find_java
  need_built
  # The image lists its jars for its class archive, because the order of a wildcard depends on the file system.
  local libraries="$target/lib/*"
  [ ! -r "$target/libraries" ] || libraries="$(<"$target/libraries")"
  # shellcheck disable=SC2086 # Both variables are lists of words.
  exec "$java" "@$options_file" $permissions ${JAVA_OPTS:-} -cp "$(own_jar):$libraries${with_tools:+:$(jar_of examples/tools)}${with_ca:+:$target/lib/ca/*}${more_jars:+:$more_jars}" "$@"
}
