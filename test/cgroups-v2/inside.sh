#!/bin/bash
# Runs inside the virtual machine that run.sh boots.
set -eux
cd "$(dirname "$0")/../.."
export HOME=/root
trap '[ $? = 0 ] || for machine in ops100 slave-000; do docker exec drover-ci-$machine journalctl -n 80 || docker logs drover-ci-$machine; done' EXIT

systemctl start dbus docker
[ "$(stat -f -c %T /sys/fs/cgroup)" = cgroup2fs ]
docker info -f '{{.KernelVersion}} {{.CgroupDriver}} {{.CgroupVersion}} {{.SecurityOptions}}'
# Enable the shared volume, and task isolation, which relies on cgroups.
sed -i 's/enabled: false/enabled: true/' stacks/Pulumi.ci.yaml
printf '  drover:internalAuth: "true"\n  drover:readyTimeoutSeconds: "900"\n' >>stacks/Pulumi.ci.yaml
./drover up ci
[ "$(docker exec drover-ci-slave-000 docker exec edge cat /sys/fs/cgroup/memory.max)" = $((256 << 20)) ]
./drover verify ci
# Pods and task limits use the cgroup namespace of a machine in a container.
DROVER_TEST_ENV=ci node node_modules/vitest/vitest.mjs run --project cluster test/cluster/36-task-limits.test.ts
./drover down ci --yes
echo "Drover works with cgroup v2"
