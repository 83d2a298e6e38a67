import type { Environment } from "../../stacks/environment";
import { environments } from "../environments";
import { stackEnvironment } from "../pulumi/stack";
import { at } from "./account";
import { EnvironmentFile, template } from "./environment-file";
import { findFreeNetwork } from "./free-network";

/** The project's environments, except for invalid ones. */
function others(): Environment[] {
  return environments().flatMap((name) => {
    try {
      return [stackEnvironment(name)];
    } catch {
      return [];
    }
  });
}

/**
 * The text of a Docker environment like `local`, with its own domain, ports and subnet.
 * @param given answers by flag
 */
export async function dockerEnvironment(name: string, given: ReadonlyMap<string, string>): Promise<string> {
  const network = await findFreeNetwork(others());
  const file = new EnvironmentFile(template("local"), "docker", name);
  file.set(at("domain"), given.get("domain") ?? (name === "local" ? "drover.localhost" : `${name}.drover.localhost`));
  file.set(at("network", "subnet"), network.subnet);
  file.set(at("frontDoor", "httpPort"), network.httpPort);
  file.set(at("frontDoor", "httpsPort"), network.httpsPort);
  const slaves = given.get("slaves");
  if (slaves !== undefined) file.set(at("slaves"), slaves);
  return file.toString();
}
