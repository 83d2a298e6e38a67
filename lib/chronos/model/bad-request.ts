import { HttpError } from "../../http/reply";

/** Upstream's response to a failed requirement: 400 with the exception's message. */
export function requirementFailed(message: string): HttpError {
  return new HttpError(400, `java.lang.IllegalArgumentException: requirement failed: ${message}`);
}

export function unknownJob(name: string): HttpError {
  return requirementFailed(`JobSchedule '${name}' not found`);
}
