import { empty, json, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";
import { ApiError, unknown, unknownPod } from "@drover/lib/marathon/model/api-error";
import { restarted } from "@drover/lib/marathon/model/app-change";
import type { AppRequestRules } from "@drover/lib/marathon/model/app-request";
import type { Draft } from "@drover/lib/marathon/model/change-preparation";
import { podView } from "@drover/lib/marathon/model/definition-view";
import type { Instance } from "@drover/lib/marathon/model/instance";
import { checkShape, parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import { absoluteId } from "@drover/lib/marathon/model/path-id";
import { readPod } from "@drover/lib/marathon/model/pod-request";
import { podOf, podsOf, type Root, withoutSpec } from "@drover/lib/marathon/model/root";
import {
  isPod,
  type PodSpec,
  type RunSpec,
  type Unversioned,
  type UnversionedPod,
} from "@drover/lib/marathon/model/run-spec";
import type { PodInstanceStatus } from "@drover/lib/marathon/pod-types";
import * as z from "zod";
import type { Leader } from "../leader/leader";
import { instanceStatus, killedInstanceView, podStatus } from "./pod-view";
import { deploymentReply, queryFlag } from "./replies";

const idsSchema = z.array(z.string());

/** `/v2/pods`. Subresources follow `::` in the path. */
export function addPodRoutes(router: Router, leaderOf: () => Leader, rules: AppRequestRules): void {
  router
    .on("HEAD", "/v2/pods", () => empty(200))
    .on("GET", "/v2/pods", () => json(podsOf(leaderOf().state.root).map(podView)))
    .on("POST", "/v2/pods", (context) => create(leaderOf(), context, rules))
    .on("GET", "/v2/pods/::status", () => allStatus(leaderOf()))
    .on("GET", "/v2/pods::status", () => allStatus(leaderOf()))
    .on("GET", "/v2/pods/*id", (context) => read(leaderOf(), context))
    .on("POST", "/v2/pods/*id", (context) => restart(leaderOf(), context))
    .on("PUT", "/v2/pods/*id", (context) => update(leaderOf(), context, rules))
    .on("DELETE", "/v2/pods/*id", (context) => remove(leaderOf(), context));
}

function allStatus(leader: Leader): Reply {
  return json(podsOf(leader.state.root).map((spec) => podStatus(leader, spec)));
}

/** Parses `/v2/pods/<id>::<subresource>/<item>`. */
function target({ params }: Context): { id: string; subresource?: string; item?: string } {
  const [id = "", rest] = (params.id ?? "").split("::");
  const [subresource, ...item] = rest?.split("/") ?? [];
  return {
    id: absoluteId(id),
    ...(subresource ? { subresource } : {}),
    ...(item.length > 0 ? { item: item.join("/") } : {}),
  };
}

/** @throws ApiError 404 */
function findPod(leader: Leader, id: string): PodSpec {
  const spec = podOf(leader.state.root, id);
  if (spec === undefined) throw unknownPod(id);
  return spec;
}

async function read(leader: Leader, context: Context): Promise<Reply> {
  const { id, subresource, item } = target(context);
  const spec = findPod(leader, id);
  if (subresource === undefined) return json(podView(spec));
  if (subresource === "status") return json(podStatus(leader, spec));
  if (subresource === "instances") return json(instancesOf(leader, spec, item));
  if (subresource !== "versions") throw new ApiError(404, `a pod has no ::${subresource} resource`);
  const { store } = leader;
  if (item === undefined) return json(await store.versionsOf(id));
  const stored = await store.definition(id, item);
  if (stored === undefined || !isPod(stored)) throw unknownPod(id, item);
  return json(podView(stored));
}

async function create(leader: Leader, context: Context, rules: AppRequestRules): Promise<Reply> {
  const pod = readPod(parseJsonBody(await context.body()), rules, leader.state.root.groups);
  const { deploymentId } = await deploy(leader, context, (root) => {
    if (root.specs.has(pod.id)) throw idConflict(root, pod.id);
    return withPod(root, pod);
  });
  publishEvent(leader, context, "pod_created_event");
  const headers = { Location: `/v2/pods${pod.id}`, "Marathon-Deployment-Id": deploymentId };
  return json(podView(findPod(leader, pod.id)), 201, headers);
}

function idConflict(root: Root, id: string): ApiError {
  return new ApiError(409, `${podOf(root, id) ? "A pod" : "An app"} with id [${id}] already exists.`);
}

/** Updates or creates a pod. */
async function update(leader: Leader, context: Context, rules: AppRequestRules): Promise<Reply> {
  const { id } = target(context);
  const pod = readPod(parseJsonBody(await context.body()), rules, leader.state.root.groups);
  if (pod.id !== id) throw new ApiError(400, `'${id}' does not match definition's id ('${pod.id}')`);
  const { deploymentId } = await deploy(leader, context, (root) => {
    if (root.specs.has(id) && !podOf(root, id)) throw idConflict(root, id);
    return withPod(root, pod);
  });
  publishEvent(leader, context, "pod_updated_event");
  return json(podView(findPod(leader, id)), 200, { "Marathon-Deployment-Id": deploymentId });
}

/** `POST /v2/pods/<id>::restart`, a Drover extension. */
async function restart(leader: Leader, context: Context): Promise<Reply> {
  const { id, subresource } = target(context);
  if (subresource !== "restart") throw new ApiError(405, "POST is allowed only on ::restart of a pod");
  findPod(leader, id);
  const change = (root: Root, version: string): Draft => {
    const spec = podOf(root, id);
    return spec ? withPod(root, restarted(spec, version)) : root;
  };
  return deploymentReply(await deploy(leader, context, change));
}

async function remove(leader: Leader, context: Context): Promise<Reply> {
  const { id, subresource, item } = target(context);
  const spec = findPod(leader, id);
  if (subresource === "instances") return killInstances(leader, context, spec, item);
  if (subresource !== undefined) throw new ApiError(405, `DELETE is not allowed on ::${subresource} of a pod`);
  const { deploymentId } = await deploy(leader, context, (root) => withoutSpec(root, id));
  publishEvent(leader, context, "pod_deleted_event");
  return empty(202, { "Marathon-Deployment-Id": deploymentId });
}

/** The instance named in the path, or all instances. @throws ApiError 404 */
function instancesOf(leader: Leader, spec: PodSpec, item?: string): PodInstanceStatus | PodInstanceStatus[] {
  if (item === undefined) return leader.instances.ofApp(spec.id).map((each) => instanceStatus(leader, each, spec));
  const instance = leader.instances.get(item);
  if (instance?.appId !== spec.id) throw unknownInstance(item);
  return instanceStatus(leader, instance, spec);
}

function unknownInstance(id: string): ApiError {
  return unknown(`Instance '${id}' does not exist`);
}

/** Kills the instance named in the path, or those listed in the body. They are replaced. */
async function killInstances(leader: Leader, context: Context, spec: PodSpec, item?: string): Promise<Reply> {
  const wipe = queryFlag(context.query, "wipe", false);
  const ids = item === undefined ? checkShape(idsSchema, parseJsonBody(await context.body())) : [item];
  const own = (id: string): Instance[] => {
    const instance = leader.instances.get(id);
    return instance?.appId === spec.id ? [instance] : [];
  };
  const targets = ids.flatMap(own);
  if (item !== undefined && targets.length === 0) throw unknownInstance(item);
  const views = targets.map((each) => killedInstanceView(each, spec));
  await Promise.all(targets.map((each) => leader.tracker.retire(each, wipe)));
  return json(item === undefined ? views : views[0]);
}

function deploy(leader: Leader, { query }: Context, change: (root: Root, version: string) => Draft) {
  return leader.deployments.deploy(change, { force: queryFlag(query, "force", false) });
}

function withPod(root: Root, pod: UnversionedPod): Draft {
  const specs = new Map<string, Unversioned | RunSpec>(root.specs).set(pod.id, pod);
  return { specs, groups: root.groups };
}

function publishEvent(leader: Leader, { request }: Context, eventType: string): void {
  const clientIp = request.socket.remoteAddress ?? "";
  leader.events.publish(eventType, { clientIp, uri: request.url });
}
