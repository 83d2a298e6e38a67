import type { SectionName } from "../../stacks/clouds";
import { ConfigurationError, type Environment } from "../../stacks/environment";
import { refused } from "../../stacks/refused";
import { loadBalancerPolicy } from "../../templates/haproxy/settings";

/** Everything about an environment that a cloud cannot work with: a line each, collected and thrown at once. */
export class Problems {
  private readonly lines: string[] = [];

  constructor(private readonly environment: Environment) {}

  /** Notes a problem unless the condition holds. */
  unless(condition: boolean, line: string): void {
    if (!condition) this.lines.push(line);
  }

  /** @throws ConfigurationError when there was a problem */
  throw(): void {
    if (this.lines.length > 0) throw new ConfigurationError(this.environment.name, this.lines);
  }
}

/**
 * The section of the environment that a cloud needs.
 * @throws ConfigurationError when it is missing
 */
export function sectionOf<Key extends SectionName>(environment: Environment, key: Key): NonNullable<Environment[Key]> {
  const section = environment[key];
  if (!section) {
    throw new ConfigurationError(environment.name, [refused(key, undefined, "it says where the machines are to be")]);
  }
  return section as NonNullable<Environment[Key]>;
}

/** What every cloud with virtual machines asks of an environment. */
export function commonProblems(environment: Environment): Problems {
  const problems = new Problems(environment);
  const { access } = environment;
  problems.unless(
    access.sshFrom.length > 0,
    refused(
      "access.sshFrom",
      undefined,
      "it must name the network that `pulumi up` runs in, which reaches the core machines by SSH through the bastion",
    ),
  );
  problems.unless(
    !access.sshFrom.includes("0.0.0.0/0"),
    refused("access.sshFrom", "0.0.0.0/0", "name the networks that may log in"),
  );
  return problems;
}

/** Names of everything of a stack begin alike. */
export function resourceName(environment: Environment, part: string): string {
  return `drover-${environment.name}-${part}`;
}

/** Tags of everything of a stack. */
export function tagsOf(environment: Environment, part: string): Record<string, string> {
  return {
    ...environment.tags,
    "drover.stack": environment.name,
    "drover.part": part,
    "drover.purpose": environment.purpose,
  };
}

/** Ports that a front door passes to the front proxies, by the names of what is made for them. */
export function doorPorts({ frontDoor }: Environment): Readonly<Record<string, number>> {
  return { ...loadBalancerPolicy.ports, ...Object.fromEntries(frontDoor.ports.map((port) => [`port-${port}`, port])) };
}
