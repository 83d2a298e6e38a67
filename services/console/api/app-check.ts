import { ApiError } from "@drover/lib/marathon/model/api-error";
import { completeApp } from "@drover/lib/marathon/model/app-definition";
import { readNewApp, requiredId } from "@drover/lib/marathon/model/app-request";
import { appProblems } from "@drover/lib/marathon/model/app-validation";
import { rolesFor } from "@drover/lib/marathon/model/roles";
import type { ErrorDetail } from "@drover/lib/marathon/types";

/** Must match the flags in components/core/marathon.ts. */
const rules = { role: "*", features: new Set(["task_killing", "external_volumes", "secrets"]) };

/** Validates an app with Marathon's rules. Only Marathon can detect conflicts with other apps. */
export function checkApp(definition: unknown): ErrorDetail[] {
  try {
    const request = readNewApp(definition, "/", rules);
    const id = requiredId(request);
    const app = completeApp(id, request.app, rules);
    return appProblems(app, rolesFor(id, new Map(), rules.role).allowed);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { details, message } = error.body;
    return Array.isArray(details) ? details : [{ path: "/", errors: [message] }];
  }
}
