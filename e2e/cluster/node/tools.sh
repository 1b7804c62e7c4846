#!/bin/bash
# Unpacks the node's programs into $TOOLS. Installs nothing on the machine and starts no service.
set -eu
: "${TOOLS:?a folder for the programs}"; mkdir -p "$TOOLS/debs"; cd "$TOOLS/debs"
wanted=(containerd runc containernetworking-plugins buildah docker-registry iptables conntrack busybox-static catatonit)
apt-get download "${wanted[@]}" $(apt-get install -s --no-install-recommends "${wanted[@]}" | awk '/^Inst/ { print $2 }')
for deb in *.deb; do dpkg -x "$deb" ../deb; done
kubernetes=(etcd kubernetes-client=1.34 kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-helm)
# The nodes have an /opt of their own, which hides the programs there.
if found=$(type -P etcd kubectl helm kubelet kube-{apiserver,controller-manager,scheduler,proxy}) && ! grep -q ^/opt/ <<<"$found"; then kubernetes=(); fi
micromamba create -y -q -p "$TOOLS/conda" --override-channels -c conda-forge coredns runc "${kubernetes[@]}"
