import { mesosAgentPort } from "@drover/lib/ports";
import { type ConfigPart, httpCheck } from "../machine/config";
import { renderEnvFile } from "./env-file";
import { unitWord } from "./unit";

/** The directory of the Mesos binaries on a slave. */
export const mesosPrograms = "/opt/drover/mesos";

export const agentUnit = "mesos-agent.service";

/** The cgroup of all tasks. The agent kills what it does not know in there, so it is not upstream's default, `mesos`. */
export const tasksCgroup = "drover-tasks";

/**
 * The Docker setting that task limits need. The systemd driver, which is the default on cgroup v2, cannot put a container
 * into its task's cgroup.
 */
export const cgroupfsDaemon = { "exec-opts": ["native.cgroupdriver=cgroupfs"] };

const envFile = "/etc/drover/mesos-agent.env";
const programsScript = "/usr/local/sbin/drover-mesos-programs";
const offerScript = "/usr/local/sbin/drover-agent-offer";

/**
 * Extracts the binaries from their image, once per image. The directory is swapped as a whole, and running tasks keep
 * their open files. `docker cp` would take twice as long. With `--stage`, the old binaries stay in place.
 */
const extractPrograms = `#!/bin/sh
set -eu
at=${mesosPrograms}
[ "$(cat $at/image 2>/dev/null)" != "$1" ] || exit 0
if [ "$(cat $at.new/image 2>/dev/null)" != "$1" ]; then
  docker rm -f mesos-programs >/dev/null 2>&1 || true
  rm -rf $at.new
  mkdir -p $at.new
  docker run --rm --name mesos-programs --network=none --user=0 --volume=$at.new:/to --entrypoint=cp "$1" -a /usr/local/lib/mesos/. /to
  echo "$1" >$at.new/image
fi
[ "\${2:-}" != --stage ] || exit 0
rm -rf $at
mv $at.new $at
`;

/**
 * An agent keeps its id and tasks when it gains resources or attributes, and refuses to start when it loses one.
 * An offer is "<resources> <attributes>".
 * keeps: succeeds if the second offer has all of the first.
 * reset: makes the agent register as a new one if it has lost something. A start that failed has not checkpointed its
 * offer, so the checkpoint's digest tells which offer counts.
 */
export const agentOfferScript = String.raw`#!/bin/sh
set -eu
items() {
  printf '%s\n' "$1" | sed 's/ /;/; s/;/\n/g' | awk '
    sub(/^ports:\[/, "") { sub(/\]$/, ""); n = split($0, range, ","); for (i = 1; i <= n; i++) print "ports:" range[i]; next }
    { print }'
}
keeps() {
  { items "$2"; echo; items "$1"; } | awk -F : '
    $0 == "" { is_old = 1; next }
    !is_old { has[$0]; if (!($1 in amount)) amount[$1] = $2; next }
    !($0 in has) && !($1 ~ /^(cpus|mem|disk)$/ && $1 in amount && amount[$1] + 0 > $2 + 0) { lost = 1 }
    END { exit lost }'
}
reset() {
  mkdir -p "$MESOS_WORK_DIR"
  cd "$MESOS_WORK_DIR"
  offer="$MESOS_RESOURCES $MESOS_ATTRIBUTES"
  digest=$(cat meta/slaves/latest/slave.info 2>/dev/null | sha256sum)
  [ "$(head -n 1 offer.checkpoint 2>/dev/null)" = "$digest" ] ||
    printf '%s\n' "$digest" "$(cat offer 2>/dev/null || echo unknown)" >offer.checkpoint
  keeps "$(tail -n 1 offer.checkpoint)" "$offer" || rm -f meta/slaves/latest
  printf '%s\n' "$offer" >offer
  sync offer offer.checkpoint
}
"$@"
`;

const losesOffer = `offer() { echo "$(sed -n 's/^MESOS_RESOURCES=//p' "$1") $(sed -n 's/^MESOS_ATTRIBUTES=//p' "$1")"; }
[ -e ${envFile} ] && ! sh "$stage${offerScript}" keeps "$(offer ${envFile})" "$(offer "$stage${envFile}")"`;

/** An offer's resources, ports and attributes, as facts that the agent must not lose. */
export function offerFacts(resources: string, attributes: string): Record<string, string | number> {
  const pairs = (text: string) => text.split(";").map((item) => item.split(/:(.*)/s) as [string, string]);
  return Object.fromEntries([
    ...pairs(resources).flatMap(([name, value]): [string, string | number][] =>
      name === "ports"
        ? value
            .slice(1, -1)
            .split(",")
            .map((range) => [`ports ${range}`, ""])
        : [[name, Number(value)]],
    ),
    ...pairs(attributes).map(([name, value]) => [`attribute ${name}`, value]),
  ]);
}

export interface AgentArgs {
  /** Contains the binaries in /usr/local/lib/mesos. */
  image: string;
  env: Readonly<Record<string, string>> & Record<"MESOS_IP" | "MESOS_RESOURCES" | "MESOS_ATTRIBUTES", string>;
  /** Shell commands that run before the agent starts. */
  before?: readonly string[];
}

/** Runs the Mesos agent as a host process. KillMode=process lets tasks survive its restart, upgrade or crash. */
export function mesosAgent({ image, env, before = [] }: AgentArgs): ConfigPart {
  const steps = [`${programsScript} ${image}`, `${offerScript} reset`, ...before].map(
    (line) => `ExecStartPre=/bin/sh -c ${unitWord(line)}\n`,
  );
  const unit = `[Unit]
Description=Mesos agent
After=docker.service drover-resolver.service volumes.service
Wants=docker.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=${envFile}
${steps.join("")}ExecStart=${mesosPrograms}/mesos-agent
KillMode=process
# Executors and their tasks may be in this unit's cgroup. Their deaths and their number must not affect the agent.
OOMPolicy=continue
TasksMax=infinity
Restart=always
RestartSec=1
# The first start may have to pull the image.
TimeoutStartSec=600
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
`;
  return {
    name: "mesos-agent",
    images: [image],
    files: [
      { path: programsScript, content: extractPrograms, permissions: "0755", onChange: [] },
      { path: offerScript, content: agentOfferScript, permissions: "0755", onChange: [] },
      { path: envFile, content: renderEnvFile({ ...env, MESOS_RECONFIGURATION_POLICY: "additive" }) },
    ],
    units: { [agentUnit]: unit },
    prepare: `sh "$stage${programsScript}" ${image} --stage`,
    check: httpCheck(env.MESOS_IP, mesosAgentPort, "/health", "200"),
    drain: { unit: agentUnit, test: losesOffer, facts: offerFacts(env.MESOS_RESOURCES, env.MESOS_ATTRIBUTES) },
  };
}
