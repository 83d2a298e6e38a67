import type { ErrorDetail } from "../types";
import { unsupported } from "./api-error";
import type { RawApp } from "./app-schema";
import { isEmpty } from "./json-shape";

/** Upstream fields that Drover does not implement. Each is rejected by name rather than silently ignored. */
export function unsupportedFields(app: RawApp): ErrorDetail[] {
  const details: ErrorDetail[] = [];
  const reject = (given: boolean, path: string, what: string) => {
    if (given) details.push(unsupported(path, what));
  };
  reject(app.check !== undefined, "/check", "general checks are");
  reject(!["", "//cmd"].includes(app.executor ?? ""), "/executor", "custom executors are");
  reject(!isEmpty(app.container?.linuxInfo), "/container/linuxInfo", "Linux settings of a container are");
  for (const [index, volume] of (app.container?.volumes ?? []).entries()) {
    const path = `/container/volumes(${index})`;
    reject(volume.persistent?.profileName !== undefined, `${path}/persistent/profileName`, "storage profiles are");
    reject(
      volume.external !== undefined && volume.external.provider !== "dvdi",
      `${path}/external/provider`,
      `volume providers other than dvdi are`,
    );
  }
  return details;
}
