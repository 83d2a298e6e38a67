import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { AuthApiSettings } from "@drover/lib/auth-api";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { waitForStatus } from "@drover/lib/test/wait";
import { proxyPaths } from "../../../components/proxy/edge";
import { auditScript } from "../../../templates/haproxy/audit";
import { type IngressProxyOptions, renderIngressProxy } from "../../../templates/haproxy/ingress-proxy";

/** An ingress proxy and its edge, in containers with a core machine's capabilities and their own volumes. */
export class IngressMachine {
  private edge = "";
  private proxy = "";

  /** @param dir contains edge.cjs, certificates.json and provider.pem */
  constructor(
    private readonly dir: string,
    readonly edgePort: number,
  ) {}

  async startEdge(authApi: AuthApiSettings): Promise<void> {
    const { dir, edgePort } = this;
    await writeFile(join(dir, `${edgePort}.json`), JSON.stringify(authApi));
    const env = {
      ...{ EDGE_ROLE: "front", EDGE_DOMAIN: "c.example", EDGE_MARATHON_URLS: "http://127.0.0.1:1" },
      EDGE_LISTEN: `127.0.0.1:${edgePort}`,
      EDGE_CERTIFICATES: `file://${dir}/certificates.json`,
      EDGE_DOOR: `file://${dir}/${edgePort}.json`,
      NODE_EXTRA_CA_CERTS: `${dir}/provider.pem`,
    };
    const volumes = [...Object.values(proxyPaths), `${dir}:${dir}:ro`, `${process.execPath}:/node:ro`];
    this.edge = await run(
      ["CHOWN"],
      [...volumes.map((each) => `--volume=${each}`), ...Object.entries(env).map((each) => `--env=${each.join("=")}`)],
      ["/node", `${dir}/edge.cjs`],
    );
    await waitForStatus(`http://127.0.0.1:${edgePort}/metrics`, 200, 60_000);
  }

  async startProxy(options: Omit<IngressProxyOptions, keyof typeof proxyPaths>): Promise<void> {
    const [config, auditScriptFile] = [join(this.dir, "haproxy.cfg"), join(this.dir, "audit.lua")];
    await writeFile(auditScriptFile, auditScript(proxyPaths));
    await writeFile(config, renderIngressProxy({ ...options, ...proxyPaths, auditScriptFile }));
    const command = ["haproxy", "-W", "-db", "-f", config];
    this.proxy = await run(["KILL", "SETGID", "SETUID"], ["--volumes-from", this.edge], command);
    await waitForStatus(`http://127.0.0.1:${options.httpPort}/_drover/health`, 200);
  }

  /** The raw audit log on disk. */
  auditLog(): Promise<string> {
    return docker("exec", this.edge, "sh", "-c", `cat ${proxyPaths.routesDir}/audit/*.log`);
  }

  async withoutEdge(work: () => Promise<unknown>): Promise<void> {
    await docker("kill", this.edge);
    await work();
    await docker("start", this.edge);
  }

  /** Removes the containers and their volumes. */
  async destroy(): Promise<void> {
    for (const id of [this.proxy, this.edge]) if (id) await docker("rm", "--force", "--volumes", id);
  }
}

let image: Promise<string> | undefined;

async function run(capabilities: string[], options: string[], command: string[]): Promise<string> {
  image ??= buildTestImage("haproxy");
  return docker(
    ...["run", "--detach", "--label=drover.test=edge", "--network=host", "--user=0:0", "--read-only", "--cap-drop=ALL"],
    ...[...capabilities.map((name) => `--cap-add=${name}`), ...options, await image, ...command],
  );
}
