import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { expect, it, onTestFinished } from "vitest";
import { environmentIn } from "../config/environment";
import { checkPorts } from "./preflight";

it("reads an environment without decrypting its secrets", () => {
  const yaml = "config: { drover:certificate: { file: a.pem, key: { secure: v1:abc } } }";
  expect(environmentIn("test", yaml).certificate).toEqual({ file: "a.pem", key: "v1:abc" });
});

it("names the port that is taken, the key and the command to change it", async () => {
  const holder = createServer().listen(0, "127.0.0.1");
  await once(holder, "listening");
  const { port } = holder.address() as AddressInfo;
  await expect(checkPorts("no-such-stack", { httpPort: port })).rejects.toThrow(
    `port ${port} on 127.0.0.1 is taken. \`ss -ltnp 'sport = :${port}'\` shows the process. Stop it, or choose another port: drover config set frontDoor.httpPort <port> -e no-such-stack`,
  );
  holder.close();
  await once(holder, "close");
  await expect(checkPorts("no-such-stack", { httpPort: port })).resolves.toBeUndefined();
});

it("accepts only the ports that the stack's own load balancer holds", async () => {
  const stack = `preflight-${process.pid}`;
  const balancer = `drover-${stack}-front-door`;
  const labels = ["--label", "drover.test=tools"];
  const image = await buildTestImage("haproxy");
  await docker("run", "--detach", "--name", balancer, ...labels, "--publish", "127.0.0.1::80", image, "sleep", "60");
  onTestFinished(async () => void (await docker("rm", "--force", balancer)));
  const own = Number((await docker("port", balancer)).split(":").at(-1));
  await expect(checkPorts(stack, { httpPort: own })).resolves.toBeUndefined();
  const holder = createServer().listen(0, "127.0.0.1");
  await once(holder, "listening");
  onTestFinished(() => void holder.close());
  const { port } = holder.address() as AddressInfo;
  await expect(checkPorts(stack, { httpPort: own, httpsPort: port })).rejects.toThrow(`port ${port} on 127.0.0.1`);
}, 60_000);
