#!/bin/bash
# Runs a cluster in a virtual machine that has only cgroup v2. Run it manually, as root, from a checkout without a `ci`
# cluster. It needs qemu-system-x86 and 8 GB of disk. The images are built on the host.
set -euo pipefail
cd "$(dirname "$0")/../.."
./drover setup
image=drover-test/cgroups-v2
docker build -q --network host -t $image test/cgroups-v2
name=drover-test-cgroups-v2
work=$(mktemp -d)
disk=$work/mounted
trap 'docker rm -f $name; ! mountpoint -q "$disk" || umount "$disk"; rm -r --one-file-system "$work"' EXIT

echo "creating the disk"
mkfs.ext4 -q "$work/disk" 20G
mount --mkdir "$work/disk" "$disk"
docker create --name $name --network=none --cap-add=SYS_ADMIN --cap-add=NET_ADMIN --security-opt={seccomp,apparmor}=unconfined \
  -v "$disk/var/lib/docker:/var/lib/docker" $image dockerd --iptables=false --bridge=none
docker export $name | tar -x -C "$disk" --exclude=.dockerenv
echo "127.0.0.1 localhost" >"$disk/etc/hosts"
cp "$disk/vmlinuz" "$disk/initrd.img" "$work"
mkdir -p "$disk$PWD"
cp -a . "$disk$PWD"
install -D "$(command -v node)" "$disk$(command -v node)"
ln -sf "$(command -v node)" "$disk/usr/local/sbin/node"
sed -i 's/"cgroupVersion": 1/"cgroupVersion": 2/' "$disk$PWD/.drover/images.json"

echo "copying the images"
store=$(node -p 'require("./.drover/images.json").store')
docker start $name
timeout 120 sh -c "until docker exec $name docker volume create $store 2>/dev/null; do sleep 1; done"
node -p 'Object.values(require("./.drover/images.json").images).join(" ")' | xargs docker save debian:{trixie,bookworm}-slim |
  docker exec -i $name docker load -q >/dev/null
cp -a "$(docker volume inspect -f '{{.Mountpoint}}' "$store")" "$disk/var/lib/docker/volumes/$store/"
docker stop $name
umount "$disk"

# Under emulation the clock follows the instruction count, so timeouts behave as they would on a slow machine.
processor=(-icount shift=0 -cpu Westmere)
! grep -qwE 'vmx|svm' /proc/cpuinfo || processor=(-enable-kvm -cpu host -smp 2)
timeout 2h qemu-system-x86_64 "${processor[@]}" -m 6G -nographic -no-reboot -nic none -device virtio-rng \
  -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" -kernel "$work/vmlinuz" -initrd "$work/initrd.img" \
  -append "root=/dev/vda rw console=ttyS0 quiet panic=-1 mitigations=off cgroup_no_v1=all systemd.run=$PWD/test/cgroups-v2/inside.sh" \
  </dev/null | tee "$work/log"
grep -q "Drover works with cgroup v2" "$work/log"
