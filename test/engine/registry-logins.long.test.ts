import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { Project } from "./support/project";

const password = "a token of the registry";
const auth = Buffer.from(`ada:${password}`).toString("base64");

it("a registry login that is set as a secret reaches the slaves, and is in no file or output", async () => {
  const project = await Project.make("shop", { "drover:slaves": 1, "drover:core": { ops100: { id: 1 } } });
  onTestFinished(() => project.remove());
  const set = (field: string, ...rest: string[]) =>
    project.run("config", "set", "--path", `drover:registryLogins.github.${field}`, ...rest);
  await set("server", "registry.example.org");
  await set("username", "ada");
  await set("password", password, "--plaintext");
  expect((await project.run("preview")).output).toContain("drover:registryLogins.github.password is in clear text");

  await set("password", password, "--secret");
  const { ok, output } = await project.run("up", "--yes", "--skip-preview", "--diff");
  expect(ok, output).toBe(true);
  expect(output).not.toContain("in clear text");
  const slave = [...project.store.all().values()].find(({ name }) => name === "slave-000-config");
  expect(JSON.stringify(slave?.inputs)).toContain(auth);

  const files = ["backend", "stacks"]
    .flatMap((folder) => readdirSync(join(project.folder, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), "utf8"));
  expect(files.some((text) => text.includes("slave-000-config"))).toBe(true);
  expect([output, ...files].filter((text) => text.includes(password) || text.includes(auth))).toHaveLength(0);
});
