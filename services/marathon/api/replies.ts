import { json, type Reply } from "@drover/lib/http/reply";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { DeploymentResult } from "@drover/lib/marathon/types";

/** Answer of a call that has started a deployment. */
export function deploymentReply(result: DeploymentResult, status = 200, location?: string): Reply {
  return json(result, status, {
    "Marathon-Deployment-Id": result.deploymentId,
    ...(location === undefined ? {} : { Location: location }),
  });
}

/** A yes/no parameter, in upper or lower case. @throws ApiError 400 for anything else than true and false */
export function queryFlag(query: URLSearchParams, name: string, otherwise: boolean): boolean {
  const text = query.get(name)?.toLowerCase();
  if (text === undefined) return otherwise;
  if (text === "true" || text === "false") return text === "true";
  throw new ApiError(400, `the parameter ${name} must be true or false, not '${text}'`);
}
