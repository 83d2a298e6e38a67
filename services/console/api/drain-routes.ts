import { connect } from "node:net";
import { drain } from "@drover/lib/drain/drain";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import type { Dial, Member } from "@drover/lib/http/tunnel";
import type { Logger } from "@drover/lib/log";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { MesosOperator, MesosRejection } from "@drover/lib/mesos/operator";
import { mesosMasterPort } from "@drover/lib/ports";
import { credentialsFor } from "../credentials";
import type { DrainProgress } from "../live/rows";
import type { ServiceClient } from "../service-client";
import { findAgents } from "./agents";
import { EventStream } from "./event-stream";

/** A user waits for an undrain, so it does not outlast a long election. */
const leaderTimeoutMs = 10_000;

interface DrainServices {
  marathon: MarathonClient;
  mesos: ServiceClient;
  timeoutSeconds: number;
  log: Logger;
}

/** Adds the routes that drain and undrain a slave, with the code of `drover drain`. */
export function addDrainRoutes(router: Router, { marathon, mesos, timeoutSeconds, log }: DrainServices): void {
  router
    // Streams the progress. The drain continues if the browser disconnects.
    .on("POST", "/api/slaves/:agent/drain", async (context) => {
      const { slave, core, dial, machineName } = await locate(mesos, context);
      const stream = new EventStream(context.response);
      const send = (progress: DrainProgress) => {
        log.info(progress.text);
        stream.send(JSON.stringify(progress));
      };
      const cluster = { marathon, link: { dial }, machineName };
      await drain({ cluster, core, slave, timeoutSeconds }, (text) => send({ text })).then(
        (drained) =>
          drained?.isAlive
            ? send({ text: `Drained ${slave.hostname}.`, result: "drained" })
            : send({ text: `Cannot drain ${slave.hostname}: its agent does not respond.`, result: "failed" }),
        (error: Error) => send({ text: error.message, result: "failed" }),
      );
      stream.end();
      return undefined;
    })
    .on("POST", "/api/slaves/:agent/undrain", async (context) => {
      const { slave, core, dial } = await locate(mesos, context);
      const agent = await undrain(new MesosOperator(dial, core, leaderTimeoutMs), slave).catch((error: Error) => {
        throw new HttpError(
          error instanceof MesosRejection ? 409 : 502,
          `Cannot undrain ${slave.hostname}: ${error.message}`,
        );
      });
      if (agent?.isConnected) return json({});
      const remedy = `Run drover undrain ${slave.hostname}, which also starts the agent.`;
      throw new HttpError(409, `${slave.hostname} receives no tasks, because its agent is not connected. ${remedy}`);
    });
}

/** @returns the agent's state afterwards */
async function undrain(operator: MesosOperator, slave: Member) {
  const agent = await operator.agentOf(slave);
  if (agent?.isDeactivated) await operator.reactivate(agent.id);
  return operator.agentOf(slave);
}

/** The slave that a request names, the masters, and a connection to both. */
async function locate(mesos: ServiceClient, { params }: Context) {
  const { registered, dial: dialAgent, machineName } = await findAgents(mesos);
  const agent = registered.find(({ id }) => id === params.agent);
  if (!agent) throw new HttpError(404, "This slave is not registered with Mesos.");
  const masters = mesos.urls.map((url) => new URL(url));
  const dial: Dial = async (host, port) => {
    if (port !== mesosMasterPort) return dialAgent(host, port);
    const master = masters.find(({ hostname }) => hostname === host);
    if (!master) throw new Error(`${host} is not a Mesos master`);
    return connect(Number(master.port), host);
  };
  dial.credentialsFor = async (port) =>
    port === mesosMasterPort ? credentialsFor(new URL(mesos.preferredUrl)) : dialAgent.credentialsFor?.(port);
  const core = masters.map(({ hostname }): Member => ({ hostname, address: hostname }));
  return { slave: { hostname: agent.name, address: agent.hostname }, core, dial, machineName };
}
