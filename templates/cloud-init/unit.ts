import { scaledTimeout } from "@drover/lib/ready-timeout";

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
  /** A shell command that succeeds once the service is ready. It is repeated, and dependent units wait for it. */
  ready?: string;
  /** `drover:readyTimeoutSeconds`, which scales the wait for {@link ready}. */
  readyTimeoutSeconds?: number;
}

/** Escapes one word for ExecStart, where quotes, backslashes, percent and dollar signs are special. */
export function unitWord(word: string): string {
  const escaped = word.replace(/%/g, "%%").replace(/\$/g, "$$$$");
  return /^[A-Za-z0-9_@:,./=+%$-]+$/.test(word)
    ? escaped
    : `"${escaped.replace(/\\/g, "\\\\").replace(/"/g, '\\"').replace(/\n/g, "\\n")}"`;
}

/** Stands for one of the unit's environment variables in a word of {@link dockerRun}. No real word contains a NUL. */
export const expanded = (variable: string): string => `\0${variable}\0`;

/** The command of a container's ExecStart line, from which the policy pack reads its image and options. */
export function dockerRun(args: ContainerUnitArgs): string {
  const limits = ["--memory", `${args.memoryMb}m`, "--cpus", String(args.cpus)];
  const run = ["run", "--rm", "--name", args.name, ...limits, ...args.options, args.image, ...(args.command ?? [])];
  const words = run.map((word) => unitWord(word).replace(/\0(\w+)\0/g, (_, variable) => `\${${variable}}`));
  return `/usr/bin/docker ${words.join(" ")}`;
}

/** A container's systemd unit. It always restarts, and pulls the image if it is missing. */
export function renderContainerUnit(args: ContainerUnitArgs): string {
  const readySeconds = scaledTimeout(120, args.readyTimeoutSeconds ?? 0);
  return renderUnit(args, [
    `ExecStartPre=-/usr/bin/docker rm -f ${args.name}`,
    ...(args.prepare ?? []).map((line) => `ExecStartPre=/bin/sh -c ${unitWord(line)}`),
    `ExecStart=${dockerRun(args)}`,
    ...(args.ready
      ? [`ExecStartPost=/usr/bin/timeout ${readySeconds} /bin/sh -c ${unitWord(waitUntil(args.ready))}`]
      : []),
    `ExecStop=-/usr/bin/docker stop -t 10 ${args.name}`,
  ]);
}

/** systemd reports a container's exit only after ExecStartPost has ended, so the wait ends with the container. */
function waitUntil(ready: string): string {
  return `until ${ready}; do kill -0 "$MAINPID" 2>/dev/null || exit 1; sleep 0.1; done`;
}

/** A unit that needs Docker and always restarts. @param lines the settings that start and stop its container */
export function renderUnit(args: Pick<ContainerUnitArgs, "description" | "after">, lines: readonly string[]): string {
  return `[Unit]
Description=${args.description}
After=${["docker.service", ...(args.after ?? [])].join(" ")}
Requires=docker.service
# Retry without limit: its dependencies may start minutes later.
StartLimitIntervalSec=0

[Service]
${lines.join("\n")}
Restart=always
RestartSec=1
# The first start may have to pull the image.
TimeoutStartSec=600
TimeoutStopSec=30

[Install]
WantedBy=multi-user.target
`;
}
