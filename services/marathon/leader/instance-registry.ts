import { type Instance, taskIdsOf } from "@drover/lib/marathon/model/instance";

/** All live instances, indexed by instance id, task id and app id. */
export class InstanceRegistry {
  private readonly byId = new Map<string, Instance>();
  private readonly byTask = new Map<string, Instance>();
  private readonly byApp = new Map<string, Map<string, Instance>>();

  put(instance: Instance): void {
    const previous = this.byId.get(instance.id);
    if (previous && previous.taskId !== instance.taskId) for (const id of taskIdsOf(previous)) this.byTask.delete(id);
    this.byId.set(instance.id, instance);
    for (const id of taskIdsOf(instance)) this.byTask.set(id, instance);
    const siblings = this.byApp.get(instance.appId) ?? new Map<string, Instance>();
    this.byApp.set(instance.appId, siblings.set(instance.id, instance));
  }

  remove(instance: Instance): void {
    this.byId.delete(instance.id);
    for (const id of taskIdsOf(instance)) this.byTask.delete(id);
    const siblings = this.byApp.get(instance.appId);
    siblings?.delete(instance.id);
    if (siblings?.size === 0) this.byApp.delete(instance.appId);
  }

  get(id: string): Instance | undefined {
    return this.byId.get(id);
  }

  withTask(taskId: string): Instance | undefined {
    return this.byTask.get(taskId);
  }

  ofApp(appId: string): Instance[] {
    return [...(this.byApp.get(appId)?.values() ?? [])];
  }

  /** The app's instances that hold volumes but have no task. */
  reservedOf(appId: string): Instance[] {
    return this.ofApp(appId).filter(({ state }) => state === "RESERVED");
  }

  all(): Instance[] {
    return [...this.byId.values()];
  }

  /** The apps that have instances, including removed apps. */
  appIds(): string[] {
    return [...this.byApp.keys()];
  }
}
