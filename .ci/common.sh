# Shared by .ci/run and .ci/release. It is not a program of its own.

cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." || exit

# A test whose program is missing is usually skipped. Here it fails, so that a green run means that all its tests ran.
export RAFT_REQUIRE_TOOLS=1
cache="${XDG_CACHE_HOME:-$HOME/.cache}/raft-actors"

# from_debian FILE:PACKAGE... installs each package whose file, which is a program's name or a path, is missing.
from_debian() {
  local each missing=() as_root=(env DEBIAN_FRONTEND=noninteractive)
  for each in "$@"; do
    command -v "${each%%:*}" >/dev/null || compgen -G "${each%%:*}" >/dev/null || missing+=("${each#*:}")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  [ "$(id -u)" = 0 ] || as_root=(sudo "${as_root[@]}")
  "${as_root[@]}" apt-get update -qq || echo "Some package lists could not be updated." >&2
  "${as_root[@]}" apt-get install -y -qq --no-install-recommends "${missing[@]}"
}

from_conda_forge() { # FOLDER PACKAGE PROGRAM_IN_THE_FOLDER WHAT_ELSE_WOULD_DO
  [ ! -x "$1/$3" ] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "The tests need the package '$2', and there is no 'micromamba' to install it with. Put 'micromamba' on the PATH, or $4." >&2
    exit 1
  fi
  rm -rf "$1" # what an interrupted installation has left
  micromamba create -q -y -p "$1" -c conda-forge "$2"
}

# Installs the programs that the gate needs. Debian has no S3 server for the tests, so that one comes from conda-forge.
install_programs() {
  from_debian python3:python3 systemd-analyze:systemd '/usr/lib/postgresql/*/bin/initdb:postgresql'
  if ! command -v weed >/dev/null; then
    from_conda_forge "$cache/seaweedfs" seaweedfs bin/weed "SeaweedFS's program 'weed'"
    export PATH="$PATH:$cache/seaweedfs/bin"
  fi
}

# Runs one clean build with these options, and ends the script with Maven's exit code.
verify() {
  local log status=0
  log="$(mktemp)"
  mvn -B --fail-at-end clean verify "$@" 2>&1 | tee "$log" || status="${PIPESTATUS[0]}"
  # Some CI services show only the last lines, so the failures are repeated at the end.
  [ "$status" = 0 ] || python3 .ci/failures.py "$log" || true
  rm -f "$log"
  exit "$status"
}
