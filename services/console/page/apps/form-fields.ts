/** The form's fields, each with the path that it sets in the definition. */
export const fields = [
  { name: "id", label: "Name", path: "id" },
  {
    name: "image",
    label: "Image",
    hint: "Optional. Without an image, the command runs directly on the slave.",
    path: "container.docker",
  },
  { name: "cmd", label: "Command", hint: "Optional with an image. Overrides its default command.", path: "cmd" },
  { name: "cpus", label: "CPUs", path: "cpus" },
  { name: "mem", label: "Memory in MB", path: "mem" },
  { name: "instances", label: "Instances", path: "instances" },
  {
    name: "port",
    label: "Port",
    hint: "The container's port. If it is empty, the app must listen on $PORT0.",
    path: "container.portMappings",
  },
  { name: "health", label: "Health check", hint: "Optional. An HTTP path, such as /health.", path: "healthChecks" },
] as const;

export type FormValues = Partial<Record<(typeof fields)[number]["name"], string>>;

/** Needs no image, and writes to the log. */
export const example: FormValues = {
  id: "hello",
  cmd: "while true; do echo Hello from $HOST; sleep 5; done",
  cpus: "0.1",
  mem: "32",
  instances: "1",
};

/** Other text is kept, so that validation reports it. */
const numberIn = (text = "") => (text.trim() === "" ? undefined : Number.isFinite(Number(text)) ? Number(text) : text);

export function formDefinition({ id, image, cmd, cpus, mem, instances, port, health }: FormValues): object {
  const portMappings = port ? [{ containerPort: numberIn(port), hostPort: 0 }] : undefined;
  return {
    id,
    cmd: cmd || undefined,
    cpus: numberIn(cpus),
    mem: numberIn(mem),
    instances: numberIn(instances),
    ...((image || port) && { container: { type: "DOCKER", docker: { image: image || undefined }, portMappings } }),
    ...(port && { networks: [{ mode: "container/bridge" }] }),
    ...(health && { healthChecks: [{ protocol: "HTTP", path: health, intervalSeconds: 5 }] }),
  };
}
