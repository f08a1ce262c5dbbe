#!/usr/bin/env bash
# Runs the Helm chart as real pods on a Kubernetes node inside QEMU. Run it as root on Debian 12, with micromamba.
# It installs the programs that it needs. The kubelet and containerd run only inside the guest.
set -eo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../../.."

. .ci/prepare.sh
prepare_deploy
need_debian qemu-system-x86_64 qemu-system-x86
need_debian mke2fs e2fsprogs
need_conda kubelet "kubernetes-node=$KUBERNETES_VERSION"
need_conda coredns coredns
install_missing
PATH=$PWD/node_modules/.bin:$PATH
npm run --silent setup
npm run --silent build
apps/peer/deploy/qemu/build-guest.sh "$TOOLS/guest"
exec node apps/peer/deploy/qemu/main.ts "$TOOLS/guest"
