#!/usr/bin/env bash
# For machines without a Docker engine, or without an image registry. Needs Debian, root and
# the package docker.io.
#
#   deploy/docker/offline.sh engine FOLDER   starts an engine that keeps everything in FOLDER, and prints its address
#   deploy/docker/offline.sh base [NODE]     makes the image ottla-base: Debian, this machine's certificates and npm, and Node
#   docker build --network host --build-arg BASE_IMAGE=ottla-base -f deploy/docker/Dockerfile -t ottla .
#
# End the engine with `kill $(cat FOLDER/pid)`.
set -euo pipefail

# A shell, the basic commands, and the libraries of Node, with everything that they need.
packages() {
  apt-cache depends --recurse --no-recommends --no-suggests --no-conflicts --no-breaks --no-replaces --no-enhances \
    bash dash coreutils hostname grep sed libstdc++6 libatomic1 | grep '^[a-z]' | grep -v -e debconf -e perl | sort -u
}

# With cgroup v2, a group that has processes cannot pass its controllers on, and the engine could limit no container. So inside a container,
# the processes move to a subgroup. The real root of a machine is exempt from that rule, and has no cgroup.type.
nest_cgroups() {
  local top=/sys/fs/cgroup process
  [ -f "$top/cgroup.type" ] && [ -z "$(<"$top/cgroup.subtree_control")" ] || return 0
  mkdir -p "$top/outside-engine"
  # A process may end before its move, or start another one.
  for _ in {1..20}; do
    for process in $(<"$top/cgroup.procs"); do echo "$process" >"$top/outside-engine/cgroup.procs" || true; done 2>/dev/null
    sed -E 's/[^ ]+/+&/g' "$top/cgroup.controllers" >"$top/cgroup.subtree_control" 2>/dev/null && return 0
  done
  echo "the controllers in $top cannot be passed on; start this container with --privileged" >&2
  exit 1
}

engine() {
  nest_cgroups
  mkdir -p "$1"
  local folder socket
  folder=$(realpath "$1")
  socket="unix://$folder/socket"
  setsid dockerd --data-root "$folder/data" --exec-root "$folder/run" --pidfile "$folder/pid" --host "$socket" \
    >"$folder/log" 2>&1 </dev/null &
  local process=$!
  until docker --host "$socket" version >/dev/null 2>&1; do
    if ! kill -0 "$process" 2>/dev/null; then
      echo "the engine did not start; its last lines:" >&2
      tail -n 5 "$folder/log" >&2
      exit 1
    fi
    sleep 0.2
  done
  echo "DOCKER_HOST=$socket"
}

base() {
  : "${DOCKER_HOST:?set it to the address that 'offline.sh engine' has printed}"
  # Not local: the trap needs it after the function.
  folder=$(mktemp -d)
  trap 'rm -rf "$folder"' EXIT
  # The files of the packages are enough, because nothing is installed in the image later.
  (cd "$folder" && apt-get download -q $(packages) >"$folder/log" 2>&1) || { tail "$folder/log" >&2; exit 1; }
  mkdir -p "$folder"/image/{usr/{bin,sbin,lib,lib64},etc/ssl/certs,tmp}
  chmod 1777 "$folder/image/tmp"
  for name in bin sbin lib lib64; do ln -s "usr/$name" "$folder/image/$name"; done
  for package in "$folder"/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$folder/image" --exclude './usr/share/*'
  done
  ln -sf dash "$folder/image/usr/bin/sh"
  echo 'root:x:0:0::/root:/bin/sh' >"$folder/image/etc/passwd"
  cp /etc/ssl/certs/ca-certificates.crt "$folder/image/etc/ssl/certs/"
  npm install --prefix "$folder/node" --no-save --no-audit --no-fund "node-linux-$(node -p process.arch)@${1:-26}" >/dev/null
  mkdir -p "$folder"/image/usr/local/{bin,lib/node_modules}
  cp "$folder"/node/node_modules/node-linux-*/bin/node "$folder/image/usr/local/bin/"
  cp -r "$(npm root -g)/npm" "$folder/image/usr/local/lib/node_modules/"
  ln -s ../lib/node_modules/npm/bin/npm-cli.js "$folder/image/usr/local/bin/npm"
  tar -C "$folder/image" -c . |
    docker import --change 'ENV NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt' - ottla-base
}

case "${1:-}" in
  engine) engine "${2:?name a folder for the engine}" ;;
  base) base "${2:-}" ;;
  *) sed -n '2,10s/^# \{0,1\}//p' "$0" && exit 2 ;;
esac
