import { compareApiVersions } from "../../../operations/docker/docker-host";
import type { Failure } from "../schema/check";
import type { ContainerInputs } from "../schema/container";
import { checkUpload } from "./uploads";

/** Validates the rules that involve several inputs. */
export function checkContainer(inputs: ContainerInputs): Failure[] {
  return [...checkLists(inputs), ...checkCombinations(inputs)];
}

function checkLists({ uploads, volumes }: ContainerInputs): Failure[] {
  const failures: Failure[] = [];
  for (const [index, upload] of (uploads ?? []).entries()) {
    const reason = checkUpload(upload);
    if (reason !== undefined) failures.push({ property: `uploads[${index}]`, reason });
  }
  for (const [index, { fromContainer, containerPath }] of (volumes ?? []).entries()) {
    if (fromContainer === undefined && containerPath === undefined) {
      failures.push({ property: `volumes[${index}]`, reason: "needs containerPath, or fromContainer" });
    }
  }
  return failures;
}

function checkCombinations(inputs: ContainerInputs): Failure[] {
  const { networkMode, networksAdvanced, logs, attach, wait, start, memory, memoryReservation, memorySwap } = inputs;
  const rules: [broken: boolean, property: string, reason: string][] = [
    [
      (networksAdvanced ?? []).length > 0 && networkMode !== undefined && networkMode !== "bridge",
      "networksAdvanced",
      `cannot be used with networkMode "${networkMode}": remove one of them`,
    ],
    [logs === true && attach !== true, "logs", "needs `attach: true`"],
    [
      wait === true && attach === true,
      "wait",
      "cannot be used with `attach`: a container that exits does not become healthy",
    ],
    [start === false && (attach === true || wait === true), "start", "must not be false with `attach` or `wait`"],
    [
      inputs.rm === true && inputs.restart !== "no",
      "rm",
      "cannot be used with `restart`: a container is either removed or restarted",
    ],
    [
      memory !== undefined && memoryReservation !== undefined && memoryReservation > memory,
      "memoryReservation",
      "must not be more than `memory`",
    ],
    [
      memorySwap !== undefined && memorySwap > 0 && (memory === undefined || memorySwap < memory),
      "memorySwap",
      "is the total of memory and swap: set `memory` to at most `memorySwap`",
    ],
  ];
  return rules.flatMap(([broken, property, reason]) => (broken ? [{ property, reason }] : []));
}

/** Inputs that older engines silently ignore, with the API and engine versions that introduced them. */
const FEATURES: [name: string, api: string, engine: string, used: (inputs: ContainerInputs) => boolean][] = [
  ["cgroupnsMode", "1.41", "20.10", ({ cgroupnsMode }) => cgroupnsMode !== undefined],
  ["platform", "1.41", "20.10", ({ platform }) => platform !== undefined],
  [
    "healthcheck.startInterval",
    "1.44",
    "25",
    ({ healthcheck }) => !["0s", undefined].includes(healthcheck?.startInterval),
  ],
  [
    "mounts.volumeOptions.subpath",
    "1.45",
    "26",
    ({ mounts }) => (mounts ?? []).some((mount) => mount.volumeOptions?.subpath !== undefined),
  ],
  [
    "networksAdvanced.gwPriority",
    "1.48",
    "28",
    ({ networksAdvanced }) => (networksAdvanced ?? []).some(({ gwPriority }) => gwPriority !== undefined),
  ],
];

/** @throws Error when an input needs a newer API than `apiVersion` */
export function requireApi(inputs: ContainerInputs, apiVersion: string): void {
  for (const [name, api, engine, used] of FEATURES) {
    if (!used(inputs) || compareApiVersions(apiVersion, api) >= 0) continue;
    throw new Error(
      `\`${name}\` needs Docker ${engine} (API ${api}) or later; this engine has API ${apiVersion}: remove the input or upgrade the engine`,
    );
  }
}
