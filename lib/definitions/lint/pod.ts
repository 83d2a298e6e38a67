import { podSchema, type RawPod } from "../../marathon/model/pod-schema";
import { type Note, noteIf, type Path } from "../problem";
import type { Workload } from "../workloads";
import { labelNotes, misplacedLabels } from "./labels";
import { lintTask, listed, type Task, unusedSecrets, variablesIn } from "./task";

export function lintPod({ value }: Workload): Note[] {
  const pod = podSchema.safeParse(value).data;
  if (!pod) return [];
  const isTcp = pod.containers.flatMap(({ endpoints }) => endpoints.map(({ protocol }) => protocol.includes("tcp")));
  const notes = [
    ...labelNotes({ labels: pod.labels, healthChecks: [] }, isTcp),
    ...unusedSecrets(pod.secrets, pod.environment, ...pod.containers.map(({ environment }) => environment)),
    ...listed(pod.networks, "networks").flatMap(([{ name }, path]) =>
      noteIf(/^dcos6?$/.test(name ?? ""), path, "the DC/OS overlay does not exist here. Use the mode container/bridge"),
    ),
    ...listed(pod.containers, "containers").flatMap(([container, path]) => [
      ...listed(container.artifacts, ...path, "artifacts").flatMap(([{ cache }, at]) =>
        noteIf(cache, [...at, "cache"], "is ignored: a pod downloads its artifacts at every start"),
      ),
      ...misplacedLabels(container.labels, path),
      ...listed(container.endpoints, ...path, "endpoints").flatMap(([{ labels }, at]) => misplacedLabels(labels, at)),
      ...lintTask(taskOf(pod, container, path)),
    ]),
  ];
  // Every container reports the pod's own variables.
  return [...new Map(notes.map((note) => [JSON.stringify(note), note])).values()];
}

function taskOf(pod: RawPod, container: RawPod["containers"][number], base: Path): Task {
  const { image, exec, environment, volumeMounts, artifacts, resources } = container;
  const command: { shell?: string; argv?: string[] } = exec?.command ?? {};
  const commandPath = [...base, "exec", "command"];
  return {
    image: image && { path: [...base, "image", "id"], text: image.id },
    script: command.shell === undefined ? undefined : { path: [...commandPath, "shell"], text: command.shell },
    args: listed(command.argv, ...commandPath, "argv").map(([text, path]) => ({ path, text })),
    variables: [...variablesIn(pod.environment, "environment"), ...variablesIn(environment, ...base, "environment")],
    mounts: listed(volumeMounts, ...base, "volumeMounts").map(([{ name, mountPath, readOnly }, path]) => ({
      path,
      source: pod.volumes.find((volume) => volume.name === name)?.host,
      target: mountPath,
      isWritable: !readOnly,
    })),
    downloads: listed(artifacts, ...base, "artifacts").map(([{ uri, destPath }, path]) => {
      return { path, text: uri, destination: destPath };
    }),
    parameters: [],
    memory: { path: [...base, "resources", "mem"], mb: resources.mem },
  };
}
