import { mesosMasterPort } from "@drover/lib/ports";
import { type PlannedCore, quorum } from "../../stacks/environment";
import type { CoreContext } from "./core-service";
import { httpHealth } from "./health";
import { dataFolder, mesosSession, zooKeeperUrl } from "./ports";
import type { ServiceSpec } from "./service-spec";

/** Missed pings before an agent is unreachable. This is upstream's default. */
const agentPings = 5;

const workDir = "/var/lib/mesos";

/** The Mesos master, one on each core machine; ZooKeeper elects the leader. */
export function mesosMaster(machine: PlannedCore, { environment }: CoreContext): ServiceSpec {
  const { core, name, slaveTimeoutSeconds } = environment;
  return {
    name: "mesos-master",
    image: "mesos",
    // A crashed leader must stay down until every proxy has noticed, or it would get the next leader's requests.
    // A master without a log has never led.
    command: ["sh", "-c", `if [ -e ${workDir}/replicated_log ]; then sleep 1; fi && exec mesos-master`],
    memoryMb: 1024,
    cpus: 1,
    env: {
      MESOS_ZK: zooKeeperUrl(core, "mesos"),
      MESOS_QUORUM: String(quorum(core.length)),
      MESOS_CLUSTER: name,
      MESOS_IP: machine.address,
      MESOS_PORT: String(mesosMasterPort),
      MESOS_HOSTNAME: machine.address,
      MESOS_HOSTNAME_LOOKUP: "false",
      MESOS_WORK_DIR: workDir,
      MESOS_AGENT_PING_TIMEOUT: `${(slaveTimeoutSeconds * 1000) / agentPings}ms`,
      MESOS_MAX_AGENT_PING_TIMEOUTS: String(agentPings),
      MESOS_ZK_SESSION_TIMEOUT: mesosSession(environment),
      MESOS_REGISTRY_FETCH_TIMEOUT: "15secs",
      MESOS_ALLOCATION_INTERVAL: "200ms",
      MESOS_WEBUI_DIR: "/usr/local/lib/mesos/webui",
    },
    folders: { [`${dataFolder}/mesos-master`]: workDir },
    health: httpHealth(machine.address, mesosMasterPort, "/health"),
  };
}
