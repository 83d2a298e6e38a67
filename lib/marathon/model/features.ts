import type { ErrorDetail } from "../types";
import { featureDisabled, unsupported } from "./api-error";
import type { RawApp } from "./app-schema";

/** Errors for features that are missing from `--enable_features`, and for unsupported uses of secrets. */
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
    ...(hasSecretVolume ? [fileSecretProblem("/container/volumes", features)] : []),
    ...(image?.pullConfig === undefined
      ? []
      : [
          app.container?.type === "MESOS"
            ? fileSecretProblem("/container/docker/pullConfig", features)
            : {
                path: "/container/docker/pullConfig",
                errors: ["pullConfig is not supported with Docker containerizer"],
              },
        ]),
  ];
}

/** The error for a file-based secret. */
export function fileSecretProblem(path: string, features: ReadonlySet<string>): ErrorDetail {
  return features.has("secrets")
    ? unsupported(path, "file-based secrets, except through variables named …_FILE, are")
    : featureDisabled(path, "secrets");
}
