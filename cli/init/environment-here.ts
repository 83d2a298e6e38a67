import { readFileSync } from "node:fs";
import type { Environment } from "../../stacks/environment";
import { environments } from "../environments";
import { configFile, stackEnvironment, withoutEncryptionSalt } from "../pulumi/stack";
import { at } from "./account";
import { EnvironmentFile } from "./environment-file";
import { freePlace } from "./free-place";

/** The other environments; one whose file cannot be used takes no place. */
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
 * The text of an environment like `local`, for a cluster of another name beside it: with a domain, ports and a subnet of
 * its own.
 * @param given answers by flag
 */
export async function environmentHere(name: string, given: ReadonlyMap<string, string>): Promise<string> {
  const place = await freePlace(others());
  const file = new EnvironmentFile(withoutEncryptionSalt(readFileSync(configFile("local"), "utf8")), "docker", name);
  file.set(at("domain"), given.get("domain") ?? `${name}.drover.localhost`);
  file.set(at("network", "subnet"), place.subnet);
  file.set(at("frontDoor", "httpPort"), place.httpPort);
  file.set(at("frontDoor", "httpsPort"), place.httpsPort);
  const slaves = given.get("slaves");
  if (slaves !== undefined) file.set(at("slaves"), slaves);
  return file.toString();
}
