import { registryPushLogin } from "@drover/lib/access";
import { compareSync } from "bcryptjs";
import { describe, expect, it } from "vitest";
import { environmentOf } from "../../stacks/environment";
import {
  build,
  configs,
  configText,
  identity,
  machineFiles,
  machineImages,
  memberKey,
  ofType,
  secrets,
  shipped,
} from "./program";

/** The registry's app and its cluster, for `local` with other settings. */
async function registryOf(more: Record<string, unknown> = {}) {
  const built = await build("local", { ...shipped("local"), ...more });
  const app = ofType(built, "drover:index:MarathonApp").get("app-registry");
  return { app, built };
}

describe("the app registry", async () => {
  const { app, built } = await registryOf({ "drover:limits": { registry: { memoryMb: 300 } } });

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
    expect(machineFiles(built, "slave-000").get("/etc/docker/certs.d/docker.marathon.mesos:5000/ca.crt")).toBe(
      identity.caCertificate,
    );
    expect(machineImages(built, "slave-000")).toContain("drover/registry:0123456789ab");
    const { password } = registryPushLogin({ username: identity.username, password: secrets.password });
    for (const text of [password, secrets.password]) expect(configText(built, "slave-000")).not.toContain(text);
  });

  it.each([
    ["there is no slave yet", { "drover:slaves": 0 }],
    ["there is no shared volume", { "drover:sharedVolume": { enabled: false } }],
  ])("is absent when %s", async (_, settings) => {
    const without = await registryOf(settings);
    expect(without.app).toBeUndefined();
    const slaves = [...configs(without.built).keys()].filter((name) => name.startsWith("slave-"));
    for (const slave of slaves)
      expect(configText(without.built, slave) + machineImages(without.built, slave)).not.toMatch(
        /certs\.d|drover\/registry/,
      );
  });

  it("is rejected without a shared volume", () => {
    const settings = { "drover:appRegistry": "true", "drover:sharedVolume": '{"enabled":false}' };
    expect(() => environmentOf("test", settings)).toThrow(
      "drover:appRegistry: true is invalid; it keeps its images on the shared volume, which sharedVolume.enabled turns off",
    );
  });
});
