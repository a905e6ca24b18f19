#!/usr/bin/env bash
# One Kubernetes machine: containerd, kubelet and kube-proxy. network.ts starts it in its own network namespace, and in a folder with their
# configuration. It changes nothing outside of that folder, except that it creates control groups, which it lists in the file `cgroups`.
#
#   machine.sh NAME ADDRESS ZONE IMAGES KUBECONFIG
set -euo pipefail
name=$1 address=$2 zone=$3 images=$4 kubeconfig=$5
top=/sys/fs/cgroup

# The hierarchies of cgroup v1, each with the group of this process.
hierarchies() { sed -nE 's/^[0-9]+:([a-z_,]+):/\1 /p' /proc/self/cgroup; }

join_group() {
  mkdir -p "$1"
  echo "$1" >>cgroups
  # A new cpuset of v1 has no processors, and accepts no process.
  if [ "${2:-}" = cpuset ]; then for file in cpuset.cpus cpuset.mems; do cat "$1/../$file" >"$1/$file"; done; fi
  echo $$ >"$1/cgroup.procs"
}

# Each kubelet creates the group /kubepods, so each machine needs a root of its own.
if [ $$ != 1 ]; then
  group=$(basename "$(dirname "$PWD")")-$name
  if [ -f $top/cgroup.controllers ]; then
    # With v2, our own group cannot pass its controllers on, because it has processes.
    join_group "$top/$group"
  else
    while read -r controllers own; do join_group "$top/$controllers$own/$group" "$controllers"; done < <(hierarchies)
  fi
  exec unshare --cgroup --mount --pid --uts --ipc --propagation slave --kill-child --mount-proc "$0" "$@"
fi

mount_sys() {
  local version=1
  if [ -f $top/cgroup.controllers ]; then version=2; fi
  umount --lazy /sys
  mount -t sysfs sysfs /sys
  mount -o remount,bind,ro /sys
  if [ $version = 2 ]; then
    mount -t cgroup2 cgroup2 $top
    mkdir $top/programs
    echo $$ >$top/programs/cgroup.procs
    for controller in $(<$top/cgroup.controllers); do echo "+$controller" >$top/cgroup.subtree_control; done
    return
  fi
  mount -t tmpfs tmpfs $top
  while read -r controllers _; do
    mkdir "$top/$controllers"
    mount -t cgroup -o "$controllers" cgroup "$top/$controllers"
  done < <(hierarchies)
}

# No namespace covers these settings of the kernel. The kubelet exits unless it can write six of them, so it gets ordinary files there.
protect_kernel() {
  local setting
  for setting in fs kernel vm; do mount -o bind,ro /proc/sys/$setting /proc/sys/$setting; done
  for setting in kernel/panic kernel/panic_on_oops kernel/keys/root_maxbytes kernel/keys/root_maxkeys vm/overcommit_memory vm/panic_on_oom; do
    echo 0 >"/run/${setting//\//.}"
    mount --bind "/run/${setting//\//.}" /proc/sys/$setting
  done
  mount --bind /dev/null /dev/kmsg
}

hostname "$name"
mount_sys
mount -t tmpfs tmpfs /run
for folder in lib log; do mkdir $folder && mount --bind $folder /var/$folder; done
protect_kernel
mount --make-rshared /

containerd --config containerd.toml >containerd.log 2>&1 &
until ctr version >/dev/null 2>&1; do kill -0 $! && sleep 1 || exit 1; done
ctr --namespace k8s.io images import "$images"

kubelet --config kubelet.json --kubeconfig "$kubeconfig" --node-ip "$address" --node-labels "topology.kubernetes.io/zone=$zone" >kubelet.log 2>&1 &
# kube-proxy reads the address of its machine only at its start.
until [ -n "$(kubectl --kubeconfig "$kubeconfig" get node "$name" --output 'jsonpath={.status.addresses}' 2>/dev/null)" ]; do
  kill -0 $! && sleep 1 || exit 1
done
# With the zeros, it leaves the kernel's limits for tracked connections alone. Masquerading makes Services work without br_netfilter.
kube-proxy --kubeconfig "$kubeconfig" --proxy-mode nftables --masquerade-all --oom-score-adj 0 \
  --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 >kube-proxy.log 2>&1 &
wait
