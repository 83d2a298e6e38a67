import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { expect, it, onTestFinished, vi } from "vitest";
import { pushImage } from "../../operations/registry/push-image";
import { Machines } from "../../plugins/drover/test/machines";
import { removeTestRegistry, startTestRegistry } from "../../services/registry/test/test-registry";
import { checkEngineDisk } from "../host/preflight";
import { buildFolder, withBuildContext } from "./build-folder";

/** Makes machine 0 the engine. Docker passes no options to `ssh`, so a wrapper adds the key. */
function useOverSsh(machines: Machines): void {
  const { keyFile } = machines;
  const ssh = execFileSync("sh", ["-c", "command -v ssh"], { encoding: "utf8" }).trim();
  const options = `-F none -i ${keyFile} -o UserKnownHostsFile=${keyFile}.hosts -o StrictHostKeyChecking=accept-new`;
  writeFileSync(join(dirname(keyFile), "ssh"), `#!/bin/sh\nexec ${ssh} ${options} "$@"\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${dirname(keyFile)}:${process.env.PATH}`);
  vi.stubEnv("DOCKER_HOST", `ssh://${machines.target(0).user}@${machines.address(0)}`);
}

it("builds and pushes an image with DOCKER_HOST=ssh://", async () => {
  const image = "drover-test/over-ssh:1";
  const machines = await Machines.make("builder");
  onTestFinished(() => machines.remove());
  const registry = await startTestRegistry("builder");
  onTestFinished(() => removeTestRegistry(registry));
  await machines.boot(0, []);
  const target = { registry: `127.0.0.1:${registry.writingPort}`, username: "admin", password: "secret" };

  useOverSsh(machines);
  const pushed = await withBuildContext(async (context) => {
    await checkEngineDisk();
    writeFileSync(join(context, "Dockerfile"), "FROM scratch\nCOPY Dockerfile /\n");
    await buildFolder(context, image, { timeoutMs: 120_000 });
    return pushImage(image, target, () => {});
  }).finally(() => vi.unstubAllEnvs());

  expect(await docker("image", "ls", "--quiet", image)).toBe("");
  const accept = "application/vnd.oci.image.manifest.v1+json, application/vnd.docker.distribution.manifest.v2+json";
  const headers = { accept, authorization: `Basic ${btoa("admin:secret")}` };
  const manifest = await fetch(`http://${target.registry}/v2/${pushed.replace("@", "/manifests/")}`, { headers });
  const digest = await machines.run(0, `docker image inspect --format '{{.Id}}' ${image}`);
  expect(await manifest.json()).toMatchObject({ config: { digest } });
});
