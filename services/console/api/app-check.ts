import type { MarathonClient } from "@drover/lib/marathon/client";
import { empty, putApp, strictProblems } from "@drover/lib/marathon/dry-run";
import { ApiError } from "@drover/lib/marathon/model/api-error";
import type { ErrorDetail } from "@drover/lib/marathon/types";

/** Validates an app with Marathon's rules. Only Marathon can detect conflicts with other apps. */
export async function checkApp(definition: unknown, marathon?: MarathonClient): Promise<ErrorDetail[]> {
  try {
    return await strictProblems(putApp(empty, definition), marathon);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { details, message } = error.body;
    return Array.isArray(details) ? details : [{ path: "/", errors: [message] }];
  }
}
