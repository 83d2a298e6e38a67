import type { ErrorDetail } from "../types";
import { featureDisabled, unsupported } from "./api-error";
import type { RawApp } from "./app-schema";

/** What an app asks for that `--enable_features` has not switched on, and secrets where they are not possible. */
export function missingFeatures(app: RawApp, features: ReadonlySet<string>): ErrorDetail[] {
  const volumes = app.container?.volumes ?? [];
  const withExternal = volumes.flatMap((volume, index) =>
    volume.external && !features.has("external_volumes")
      ? [featureDisabled(`/container/volumes(${index})`, "external_volumes")]
      : [],
  );
  const asksForGpus = (app.gpus ?? 0) > 0 && !features.has("gpu_resources");
  const image = app.container?.docker;
  const hasSecretVolume = volumes.some(({ secret }) => secret !== undefined);
  return [
    ...withExternal,
    ...(asksForGpus ? [featureDisabled("/", "gpu_resources")] : []),
    ...(hasSecretVolume ? [noSecretFile("/container/volumes", features)] : []),
    ...(image?.pullConfig === undefined
      ? []
      : [
          app.container?.type === "MESOS"
            ? noSecretFile("/container/docker/pullConfig", features)
            : {
                path: "/container/docker/pullConfig",
                errors: ["pullConfig is not supported with Docker containerizer"],
              },
        ]),
  ];
}

/** A secret that is to be a file. */
export function noSecretFile(path: string, features: ReadonlySet<string>): ErrorDetail {
  return features.has("secrets")
    ? unsupported(path, "secrets in files, but for variables named …_FILE, are")
    : featureDisabled(path, "secrets");
}
