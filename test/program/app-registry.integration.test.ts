import { registryPushLogin } from "@drover/lib/access";
import { compareSync } from "bcryptjs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { environmentOf } from "../../stacks/environment";
import { build, containers, identity, memberKey, ofType, secrets, shipped } from "./program";

/** The registry's app and a slave's user data, for `local` with other settings. */
async function registryOf(more: Record<string, unknown> = {}) {
  const built = await build("local", { ...shipped("local"), ...more });
  const app = ofType(built, "drover:index:MarathonApp").get("app-registry");
  const uploads = containers(built).get("slave-000")?.uploads ?? [];
  const userData = uploads.find(({ file }) => file.endsWith("/user-data"))?.content ?? "";
  return { app, userData };
}

describe("the app registry", async () => {
  const { app, userData } = await registryOf({ "drover:limits": { registry: { memoryMb: 300 } } });

  it("is the app `docker`, stores images on the shared volume, and accepts the cluster's password", () => {
    expect(app?.inputs.definition).toMatchObject({
      id: "/docker",
      mem: 300,
      container: {
        docker: { image: "drover/registry:0123456789ab" },
        volumes: [{ hostPath: "/mnt/gv0/docker", mode: "RW" }],
      },
    });
    expect(app?.secret).toContain("secrets");
    const given = app?.inputs.secrets as Record<string, string>;
    expect(given.CERTIFICATE_FILE).toBe("certificate of docker.marathon.mesos");
    expect(given.KEY_FILE).toBe(memberKey);
    const [user, hash = ""] = given.WRITERS_FILE?.split(":") ?? [];
    expect(user).toBe(identity.username);
    expect(
      compareSync(registryPushLogin({ username: identity.username, password: secrets.password }).password, hash),
    ).toBe(true);
  });

  it("is trusted by every slave, which has its image but no password", () => {
    const { write_files } = parse(userData) as { write_files: { path: string; content: string }[] };
    const content = (path: string) => write_files.find((file) => file.path === path)?.content;
    expect(content("/etc/docker/certs.d/docker.marathon.mesos:5000/ca.crt")).toBe(identity.caCertificate);
    expect(content("/etc/systemd/system/mesos-agent.service")).toContain("docker pull --quiet drover/registry:");
  });

  it.each([
    ["there is no slave yet", { "drover:slaves": 0 }],
    ["there is no shared volume", { "drover:sharedVolume": { enabled: false } }],
  ])("is absent when %s", async (_, settings) => {
    const without = await registryOf(settings);
    expect(without.app).toBeUndefined();
    expect(without.userData).not.toContain("docker.marathon.mesos");
  });

  it("is rejected without a shared volume", () => {
    const settings = { "drover:appRegistry": "true", "drover:sharedVolume": '{"enabled":false}' };
    expect(() => environmentOf("test", settings)).toThrow(
      "drover:appRegistry: true is invalid; it keeps its images on the shared volume, which sharedVolume.enabled turns off",
    );
  });
});
