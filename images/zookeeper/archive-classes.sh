#!/bin/bash
# Writes Java's class data sharing archive while the image is built. The archive holds the classes that a quorum member and
# a client load, already parsed and verified. Java maps it from the file, which saves start-up time and memory.
set -euo pipefail

work=$(mktemp -d)
# Builds use the host's network. A random loopback address keeps concurrent builds apart.
address=127.$((RANDOM % 254 + 1)).$((RANDOM % 256)).$((RANDOM % 254 + 1))
echo 1 > "$work/myid"
cat > "$work/zoo.cfg" <<EOF
dataDir=$work
tickTime=2000
initLimit=5
syncLimit=2
autopurge.purgeInterval=1
standaloneEnabled=false
admin.enableServer=false
server.1=$address:2888:3888;$address:2182
EOF

zookeeper-java "-XX:DumpLoadedClassList=$work/server.classes" \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$work/zoo.cfg" > "$work/log" 2>&1 &
server=$!
trap 'cat "$work/log" >&2; kill $server' ERR

is_leader() { (exec 3<> "/dev/tcp/$address/2182" && printf srvr >&3 && grep -q "^Mode: leader" <&3) 2> /dev/null; }
until is_leader; do
  kill -0 $server
  ((SECONDS < 120))
  sleep 0.1
done
printf '%s\n' "create -e -s /a data" "create /b" "set /b data" "get -w /b" "ls -w /" "delete /b" quit |
  zookeeper-java "-XX:DumpLoadedClassList=$work/client.classes" \
    org.apache.zookeeper.ZooKeeperMain -server "$address:2182" >> "$work/log" 2>&1
kill $server
wait $server || true

# Both lists number their classes from 0. Only G1 can archive heap objects, which every collector can then load.
sed 's/ id: [0-9]*$//' "$work"/*.classes | awk '!seen[$0]++' > "$work/all"
zookeeper-java -Xshare:dump -XX:+UseG1GC -Xmx128m "-XX:SharedClassListFile=$work/all" > "$work/log"
rm -r "$work"
