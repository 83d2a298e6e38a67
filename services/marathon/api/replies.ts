import { json, type Reply } from "@drover/lib/http/reply";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { DeploymentResult } from "@drover/lib/marathon/types";

/** The response to a request that started a deployment. */
export function deploymentReply(result: DeploymentResult, status = 200, location?: string): Reply {
  return json(result, status, {
    "Marathon-Deployment-Id": result.deploymentId,
    ...(location === undefined ? {} : { Location: location }),
  });
}

/** Parses a case-insensitive boolean parameter. @throws ApiError 400 */
export function queryFlag(query: URLSearchParams, name: string, fallback: boolean): boolean {
  const text = query.get(name)?.toLowerCase();
  if (text === undefined) return fallback;
  if (text === "true" || text === "false") return text === "true";
  throw new ApiError(400, `the parameter ${name} must be true or false, not '${text}'`);
}
