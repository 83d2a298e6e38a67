import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { expect, it, onTestFinished } from "vitest";

/** The layers with the compiled objects, after `command` has changed the installed packages. */
async function objectLayers(command: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "drover-mesos-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "Dockerfile");
  const dockerfile = readFileSync(join(__dirname, "Dockerfile"), "utf8");
  const changed = dockerfile.replace("RUN /build/prepare-compiler.sh", `RUN ${command}\n$&`);
  expect(changed).not.toBe(dockerfile);
  writeFileSync(file, changed);
  const id = await docker("build", "--quiet", "--network=host", "--target=objects", `--file=${file}`, __dirname);
  return docker("image", "inspect", "--format", "{{.RootFS.Layers}}", id);
}

it("compiles again after a header has changed, but not after a library has", async () => {
  const before = await objectLayers("true");
  const newLibrary = `echo ${Date.now()} >> /usr/lib/x86_64-linux-gnu/libssl.a && touch /usr/include/openssl/*.h`;
  expect(await objectLayers(newLibrary)).toBe(before);
  expect(await objectLayers("echo 'void fixed(void);' >> /usr/include/openssl/ssl.h")).not.toBe(before);
}, 900_000);
