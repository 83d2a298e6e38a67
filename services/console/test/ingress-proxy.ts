import { mkdirSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { accessSecrets } from "@drover/lib/access";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { freePort } from "@drover/lib/test/port";
import { waitForStatus } from "@drover/lib/test/wait";
import { HEALTH } from "../../../templates/haproxy/alias";
import { renderIngressProxy } from "../../../templates/haproxy/ingress-proxy";
import { writeTestCertificate } from "../../../templates/haproxy/test/certificate";

export const owner = { username: "admin", password: "s3cret" };

/** Browsers resolve every subdomain of localhost to loopback. */
const domain = "drover.localhost";

/**
 * Starts the real ingress proxy in front of a console and a master on loopback.
 * @param directory receives the proxy's files
 */
export async function startIngressProxy(
  directory: string,
  consolePort: number,
  masterPort: number,
): Promise<{ url: string; stop(): Promise<unknown> }> {
  const [httpPort, httpsPort] = [await freePort(), await freePort()];
  const file = (name: string) => join(directory, name);
  mkdirSync(file("current"));
  const paths = { socketDir: "/run/haproxy", routesDir: directory };
  const config = renderIngressProxy({
    ...{ domain, httpPort, httpsPort, publicHttpsPort: httpsPort, ...paths },
    access: accessSecrets(owner),
    aliases: [
      { name: "mesos", check: HEALTH, servers: [{ name: "ops100", address: "127.0.0.1", port: masterPort }] },
      {
        name: "console",
        isDefault: true,
        check: HEALTH,
        servers: [{ name: "ops100", address: "127.0.0.1", port: consolePort }],
      },
    ],
    requiredAliases: ["console"],
  });
  await writeFile(file("current/hosts.map"), "");
  await writeFile(file("server-state"), "1\n");
  await writeTestCertificate(directory, domain);
  await writeFile(file("haproxy.cfg"), config);
  const container = await docker(
    ...["run", "--detach", "--label", "drover.test=console", "--network", "host", "--user", "root"],
    ...["--volume", `${directory}:${directory}:ro`, await buildTestImage("haproxy")],
    ...["haproxy", "-W", "-db", "-f", file("haproxy.cfg")],
  );
  const health = `http://127.0.0.1:${httpPort}/_drover/health`;
  await waitForStatus(health, 200);
  return { url: `https://${domain}:${httpsPort}`, stop: () => docker("rm", "--force", "--volumes", container) };
}
