import { changeApp } from "@drover/lib/marathon/change-app";
import { stopInstance } from "@drover/lib/marathon/change-service";
import type { Service } from "@drover/lib/marathon/services";
import { poll } from "@drover/lib/poll";
import type { ClusterApi } from "../cluster/api";
import { say } from "../terminal/progress";
import { deployerFor, reportWhenUp } from "./apply";
import { findInstance, instanceName } from "./find";

interface StopOptions {
  instance?: string;
  /** Lowers the number of instances, so that this one is not replaced. */
  scale?: boolean;
  timeout: number;
}

/** Stops one instance of an app or a pod, and waits until it has exited and the others work. */
export async function stopOneInstance(cluster: ClusterApi, service: Service, options: StopOptions): Promise<void> {
  const { instance, scale = false, timeout } = options;
  const { marathon } = cluster;
  const { id, tasks = [] } = service;
  const name = id.slice(1);
  if (instance === undefined) {
    if (tasks.length === 0) throw new Error(`${name} has no instance to stop`);
    const names = tasks.map((task) => instanceName(cluster, task)).join(", ");
    throw new Error(`choose one of ${names} with --instance. To stop them all, run: drover scale ${name} 0`);
  }
  const task = findInstance(cluster, service, instance);
  const taskName = instanceName(cluster, task);
  await changeApp(marathon, id, ({ force }) => stopInstance(marathon, service, task.id, { scale, force }));
  say(`${name}: stopping ${taskName}`);
  const deployer = deployerFor(cluster, timeout);
  const hasExited = async (): Promise<boolean> =>
    !(await deployer.find(id))?.tasks?.some((each) => each.id === task.id);
  if (!(await poll(hasExited, { timeoutMs: timeout * 1000, intervalMs: 300 })))
    throw new Error(`${taskName} has not stopped after ${timeout} s. Marathon keeps stopping it`);
  await reportWhenUp(cluster, [{ id }], timeout, () => {});
}
