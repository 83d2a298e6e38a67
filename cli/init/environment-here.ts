import type { Environment } from "../../stacks/environment";
import { environments } from "../environments";
import { stackEnvironment } from "../pulumi/stack";
import { at } from "./account";
import { EnvironmentFile, template } from "./environment-file";
import { freePlace } from "./free-place";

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
export async function environmentHere(name: string, given: ReadonlyMap<string, string>): Promise<string> {
  const place = await freePlace(others());
  const file = new EnvironmentFile(template("local"), "docker", name);
  file.set(at("domain"), given.get("domain") ?? (name === "local" ? "drover.localhost" : `${name}.drover.localhost`));
  file.set(at("network", "subnet"), place.subnet);
  file.set(at("frontDoor", "httpPort"), place.httpPort);
  file.set(at("frontDoor", "httpsPort"), place.httpsPort);
  const slaves = given.get("slaves");
  if (slaves !== undefined) file.set(at("slaves"), slaves);
  return file.toString();
}
