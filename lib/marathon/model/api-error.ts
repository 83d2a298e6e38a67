import { HttpError } from "../../http/reply";
import type { ErrorBody, ErrorDetail } from "../types";

/** An error response in Marathon's format. */
export class ApiError extends HttpError {
  readonly body: ErrorBody;

  constructor(status: number, body: ErrorBody | string) {
    const whole = typeof body === "string" ? { message: body } : body;
    super(status, whole.message);
    this.name = "ApiError";
    this.body = whole;
  }
}

/** The body has the wrong shape, such as a number instead of a string. */
export function invalidJson(details: ErrorDetail[]): ApiError {
  return new ApiError(422, { message: "Invalid JSON", details });
}

/** The body is well-formed but violates a validation rule. */
export function invalidObject(details: ErrorDetail[]): ApiError {
  return new ApiError(422, { message: "Object is not valid", details });
}

/** @throws ApiError 422 unless `details` is empty */
export function assertValid(details: ErrorDetail[]): void {
  if (details.length > 0) throw invalidObject(details);
}

/** A 404. Upstream includes an empty `details` list. */
export function unknown(message: string): ApiError {
  return new ApiError(404, { message, details: [] });
}

export function unknownApp(id: string, version?: string): ApiError {
  const which = version === undefined ? "" : ` in version ${version}`;
  return unknown(`App '${id}' does not exist${which}`);
}

export function unknownPod(id: string, version?: string): ApiError {
  const which = version === undefined ? "" : ` in version ${version}`;
  return unknown(`Pod '${id}' does not exist${which}`);
}

export function unknownGroup(id: string): ApiError {
  return unknown(`Group '${id}' does not exist`);
}

/** Upstream's message for a feature that is missing from `--enable_features`. */
export function featureDisabled(path: string, feature: string): ErrorDetail {
  return { path, errors: [`Feature ${feature} is not enabled. Enable with --enable_features ${feature})`] };
}

/** Unsupported fields are rejected, never ignored. */
export function unsupported(path: string, what: string): ErrorDetail {
  return { path, errors: [`${what} not supported by this Marathon`] };
}
