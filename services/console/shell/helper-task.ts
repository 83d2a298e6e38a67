import { randomUUID } from "node:crypto";
import { fixedMaster } from "@drover/lib/mesos/master-detector";
import { SchedulerDriver } from "@drover/lib/mesos/scheduler";
import type { Event, Offer, Operation, Resource } from "@drover/lib/mesos/types";
import { credentialsFor } from "../credentials";

/** Either resource alone is enough for a sleeping process. */
const needed: Readonly<Record<string, number>> = { mem: 32, cpus: 0.01 };

/** Covers waiting for an offer and launching the task. */
const startTimeoutMs = 15_000;

/** A task in a Mesos container. It runs until `end` is called or this process exits. */
export interface HelperTask {
  id: string;
  containerId: string;
  end(): void;
}

function resourcesOf({ resources }: Offer): Resource[] {
  const found = resources.find(({ name, scalar }) => (scalar?.value ?? 0) >= (needed[name] ?? Infinity));
  return found ? [{ name: found.name, type: "SCALAR", scalar: { value: needed[found.name] ?? 0 } }] : [];
}

function launch(offer: Offer, id: string, script: string): Operation {
  const command = { shell: false, value: "/bin/sh", arguments: ["sh", "-c", script, "sh", id] };
  const task = { name: "shell", task_id: { value: id }, agent_id: offer.agent_id, command };
  return { type: "LAUNCH", launch: { task_infos: [{ ...task, resources: resourcesOf(offer) }] } };
}

/**
 * Runs a shell script as a task on one slave, through a temporary framework.
 * @param master the URL of any master
 * @param script receives the task's id as its first argument
 * @throws Error if the slave has no free resources, or the task does not start
 */
export async function startHelper(master: string, agentId: string, script: string): Promise<HelperTask> {
  const id = `shell.${randomUUID()}`;
  const end = () => {
    void driver.teardown().catch(() => driver.stop());
  };
  let timer: NodeJS.Timeout | undefined;
  let driver: SchedulerDriver;
  const running = new Promise<string>((resolve, reject) => {
    const fail = (message: string) => reject(new Error(message));
    timer = setTimeout(
      () => fail("the slave has no free resources. Use `drover exec`, which needs none"),
      startTimeoutMs,
    );
    let isLaunched = false;
    const onOffers = async (offers: readonly Offer[]) => {
      const fits = (offer: Offer) => offer.agent_id.value === agentId && resourcesOf(offer).length > 0;
      const wanted = isLaunched ? undefined : offers.find(fits);
      isLaunched ||= wanted !== undefined;
      // Marathon may be waiting for these offers.
      const others = offers.filter((offer) => offer !== wanted);
      if (others.length > 0) await driver.decline(others.map((offer) => offer.id));
      if (!wanted) return;
      await driver.accept([wanted.id], [launch(wanted, id, script)]);
      await driver.suppress();
    };
    const onEvent = (event: Event) => {
      if (event.type === "OFFERS") onOffers(event.offers.offers).catch((error: Error) => fail(error.message));
      if (event.type !== "UPDATE") return;
      const { status } = event.update;
      driver.acknowledge(status).catch(() => {});
      const container = status.container_status?.container_id?.value;
      if (status.state === "TASK_RUNNING" && container) resolve(container);
      else if (!["TASK_STAGING", "TASK_STARTING"].includes(status.state)) fail(status.message ?? status.state);
    };
    const login = credentialsFor(new URL(master));
    driver = new SchedulerDriver({
      detector: fixedMaster(master),
      framework: {
        user: "root",
        name: "console",
        principal: login?.user,
        roles: ["*"],
        capabilities: [{ type: "MULTI_ROLE" }],
      },
      credentials: login && { principal: login.user, secret: login.password },
      listener: { onEvent, onFatal: fail },
    });
    driver.start();
  });
  try {
    return { id, containerId: await running, end };
  } catch (error) {
    end();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
