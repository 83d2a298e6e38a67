import type { Credentials } from "@drover/lib/credentials";
import { startZookeeper } from "@drover/lib/test/zookeeper";
import { expect, it, onTestFinished } from "vitest";
import { setAcls } from "./zookeeper-rights";

const login = (user: string) => ({ user, password: `of ${user}` });
const [former, present, slave] = [login("core-0"), login("core-1"), login("slave-0")];
const refused = { code: "NO_AUTH" };

it("ACLs follow a password rotation; slaves can write only leases, and anyone can read the Mesos leader", async () => {
  const zookeeper = await startZookeeper("rights");
  onTestFinished(() => zookeeper.remove());
  const session = async (...credentials: Credentials[]) => {
    const client = await zookeeper.client({ credentials, sessionTimeoutMs: 20_000 });
    onTestFinished(() => client.close());
    return client;
  };
  const [before, after, onSlave] = [await session(former), await session(present), await session(slave)];
  for (const path of ["/marathon/apps", "/mesos/leader"]) await before.mkdirp(path);
  for (const core of [[former, present], [present]])
    await setAcls(await session(...core, slave), { core, slave: [slave] });

  await after.create("/marathon/apps/web");
  await onSlave.mkdirp("/drover/volumes/leases");
  for (const other of [before, onSlave]) {
    expect(await other.children("/mesos")).toEqual(["leader"]);
    await expect(other.get("/marathon/apps")).rejects.toMatchObject(refused);
    for (const path of ["/x", "/mesos/x", "/drover/x", "/zookeeper/x"])
      await expect(other.create(path), path).rejects.toMatchObject(refused);
  }
}, 120_000);
