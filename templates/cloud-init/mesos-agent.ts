import { unitWord } from "./unit";

/** The directory of the Mesos binaries on a slave. */
export const mesosPrograms = "/opt/drover/mesos";

const script = "/usr/local/sbin/drover-mesos-programs";

/**
 * Extracts the binaries from their image, once per image. The directory is swapped as a whole, and running tasks keep
 * their open files. `docker cp` would take twice as long.
 */
const extractScript = `#!/bin/sh
set -eu
at=${mesosPrograms}
[ "$(cat $at/image 2>/dev/null)" != "$1" ] || exit 0
docker rm -f mesos-programs >/dev/null 2>&1 || true
rm -rf $at.new
mkdir -p $at.new
docker run --rm --name mesos-programs --network=none --user=0 --volume=$at.new:/to --entrypoint=cp "$1" -a /usr/local/lib/mesos/. /to
echo "$1" >$at.new/image
rm -rf $at
mv $at.new $at
`;

/** An agent will not recover state recorded with other resources or attributes, so register as a new agent then. */
const resetChangedAgent = [
  'mkdir -p "$MESOS_WORK_DIR" && cd "$MESOS_WORK_DIR" || exit',
  'offer="$MESOS_RESOURCES $MESOS_ATTRIBUTES"',
  '[ "$(cat offer 2>/dev/null)" = "$offer" ] || { rm -f meta/slaves/latest; echo "$offer" >offer; sync offer; }',
].join("; ");

/** Runs the agent as a host process. KillMode=process lets tasks survive an agent restart, upgrade or crash. */
function unit(image: string, prepare: readonly string[]): string {
  const steps = [`${script} ${image}`, resetChangedAgent, ...prepare].map(
    (line) => `ExecStartPre=/bin/sh -c ${unitWord(line)}\n`,
  );
  return `[Unit]
Description=Mesos agent
After=docker.service drover-resolver.service volumes.service
Wants=docker.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=/etc/drover/mesos-agent.env
${steps.join("")}ExecStart=${mesosPrograms}/mesos-agent
KillMode=process
Restart=always
RestartSec=1
# The first start may have to pull the image.
TimeoutStartSec=600
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
}

/**
 * The user-data files and units that run a Mesos agent on a slave.
 * @param image contains the binaries in /usr/local/lib/mesos
 * @param prepare shell commands that run before the agent starts
 */
export function mesosAgent(image: string, prepare: readonly string[] = []) {
  return {
    files: [{ path: script, content: extractScript, permissions: "0755" }],
    units: { "mesos-agent.service": unit(image, prepare) },
  };
}
