import { expect, it } from "vitest";
import { build, type ContainerInputs, containers, ofType, shipped } from "./program";

const withApps = (apps: object) => build("local", { ...shipped("local"), "drover:apps": apps });

it("declared apps are resources with plain variables and encrypted secrets", async () => {
  const web = { definition: "apps/demo-nginx/app.json", variables: { COLOUR: "blue" }, secrets: { TOKEN: "hidden" } };
  const app = ofType(await withApps({ web }), "drover:index:MarathonApp").get("web");
  expect(app?.inputs).toMatchObject({
    definition: { id: "demo-nginx", instances: 2, env: { COLOUR: "blue" } },
    secrets: { TOKEN: "hidden" },
  });
  expect([...(app?.secret ?? [])].sort()).toEqual(["core", "secrets", "secretsKey"]);
});

it("Drover's services get the key for app secrets, and upstream's images do not", async () => {
  const keyed = async (images: object) => {
    const built = containers(await build("local", { ...shipped("local"), "drover:images": images }));
    return ["marathon", "chronos"].filter((name) => {
      const { uploads = [], envs, command } = built.get(`${name}-ops100`) as ContainerInputs & { command?: string[] };
      const isTold = JSON.stringify([envs, command]).includes("file:///secrets.key");
      expect(uploads.some(({ file }) => file === "/secrets.key")).toBe(isTold);
      return isTold;
    });
  };
  expect(await keyed({})).toEqual(["marathon", "chronos"]);
  expect(await keyed({ marathon: "mesosphere/marathon:v1.11.24" })).toEqual(["chronos"]);
});

it("an image from apps/ is pushed under its digest tag before the app that runs it", async () => {
  const kafka = { definition: "apps/kafka/group.json" };
  const built = await withApps({ kafka });
  const image = ofType(built, "drover:index:AppImage").get("image-kafka");
  expect(image?.inputs).toMatchObject({
    image: "drover/kafka:0123456789ab",
    frontDoor: { domain: "drover.localhost" },
  });
  expect(image?.secret).toContain("password");
  const broker = { container: { docker: { image: "docker.marathon.mesos:5000/drover/kafka:0123456789ab" } } };
  const group = ofType(built, "drover:index:MarathonGroup").get("kafka");
  expect(group?.inputs.definition).toMatchObject({ apps: [broker, broker, broker] });
  const without = { ...shipped("local"), "drover:sharedVolume": { enabled: false } };
  await expect(build("local", { ...without, "drover:apps": { kafka } })).rejects.toThrow("the cluster's registry");
});

it("an unreadable definition is rejected with its key and file", async () => {
  await expect(withApps({ web: { definition: "apps/none/app.json" } })).rejects.toThrow(
    'drover:apps.web.definition: "apps/none/app.json" is invalid; there is no such file',
  );
  await expect(withApps({ web: { definition: "apps/demo-nginx/app.json", secret: {} } })).rejects.toThrow(
    "drover:apps.web.secret: unknown key, did you mean secrets?",
  );
});
