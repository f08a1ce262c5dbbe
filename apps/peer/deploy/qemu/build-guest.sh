#!/usr/bin/env bash
# Usage: build-guest.sh FOLDER
# Builds the QEMU guest in FOLDER: vmlinuz, initrd.img, disk.img, and pause.tar with the image of the pod sandboxes.
# It only copies containerd and the kubelet; they never run outside the guest.
set -euo pipefail
here=$(dirname "$(readlink -f "$0")")
mkdir -p "$1" && cd "$1"
root=$PWD/root

if [ ! -d "$root" ]; then
  packages=linux-image-cloud-amd64,tiny-initramfs,kmod,mount,procps,iproute2,iptables,busybox-static
  packages+=,containerd,runc,containernetworking-plugins
  initrd='mktirfs -o /initrd -m no -M no --include-modules=virtio_pci,virtio_blk $(ls /lib/modules)'
  rm -rf "$root.partial"
  unshare --mount mmdebstrap --quiet --variant=essential --include="$packages" \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' \
    --customize-hook="chroot \"\$1\" sh -c '$initrd'" \
    bookworm "$root.partial" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"}
  mv "$root.partial" "$root"
fi

if [ ! -f pause.tar ]; then
  buildah=(buildah --root "$PWD/images" --runroot "$PWD/images-run" --storage-driver vfs)
  container=$("${buildah[@]}" from scratch)
  "${buildah[@]}" copy --quiet "$container" "$root/bin/busybox" /busybox
  "${buildah[@]}" config --entrypoint '["/busybox", "sleep", "inf"]' --user 65535 "$container"
  "${buildah[@]}" commit --quiet --rm "$container" docker-archive:pause.tar:localhost/pause:latest >/dev/null
fi

install "$(command -v kubelet)" "$root/usr/local/bin/kubelet"
rm -rf "$root/etc/yarrow-guest" disk.img
cp -r "$here/guest" "$root/etc/yarrow-guest"
printf '127.0.0.1 localhost guest\n' >"$root/etc/hosts"
: >"$root/etc/resolv.conf"
cp "$root"/boot/vmlinuz-* vmlinuz
cp "$root/initrd" initrd.img
mke2fs -q -t ext4 -d "$root" disk.img 6G
