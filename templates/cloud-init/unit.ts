/** A container that systemd keeps running. Slaves run their services this way, without SSH. */
export interface ContainerUnitArgs {
  /** Name of the unit and of the container. */
  name: string;
  description: string;
  image: string;
  /** Arguments of `docker run` before the image, one word each. */
  options: readonly string[];
  /** Arguments after the image. */
  command?: readonly string[];
  memoryMb: number;
  cpus: number;
  /** Units that must start first, in addition to Docker. */
  after?: readonly string[];
  /** Shell commands that run before it starts. */
  prepare?: readonly string[];
  /** A shell command that exits once the service is ready. Dependent units wait for it. */
  ready?: string;
}

/** Escapes one word for ExecStart, where quotes, backslashes, percent and dollar signs are special. */
export function unitWord(word: string): string {
  const escaped = word.replace(/%/g, "%%").replace(/\$/g, "$$$$");
  return /^[A-Za-z0-9_@:,./=+%$-]+$/.test(word)
    ? escaped
    : `"${escaped.replace(/\\/g, "\\\\").replace(/"/g, '\\"').replace(/\n/g, "\\n")}"`;
}

/** A container's systemd unit. It always restarts, and pulls the image if it is missing. */
export function renderContainerUnit(args: ContainerUnitArgs): string {
  const after = ["docker.service", ...(args.after ?? [])].join(" ");
  const limits = ["--memory", `${args.memoryMb}m`, "--cpus", String(args.cpus)];
  const run = ["run", "--rm", "--name", args.name, ...limits, ...args.options, args.image, ...(args.command ?? [])];
  return `[Unit]
Description=${args.description}
After=${after}
Requires=docker.service
# Retry without limit: its dependencies may start minutes later.
StartLimitIntervalSec=0

[Service]
ExecStartPre=-/usr/bin/docker rm -f ${args.name}
${(args.prepare ?? []).map((line) => `ExecStartPre=/bin/sh -c ${unitWord(line)}\n`).join("")}ExecStart=/usr/bin/docker ${run.map(unitWord).join(" ")}
${args.ready ? `ExecStartPost=/bin/sh -c ${unitWord(args.ready)}\n` : ""}ExecStop=-/usr/bin/docker stop -t 10 ${args.name}
Restart=always
RestartSec=1
# The first start may have to pull the image.
TimeoutStartSec=600
TimeoutStopSec=30

[Install]
WantedBy=multi-user.target
`;
}
