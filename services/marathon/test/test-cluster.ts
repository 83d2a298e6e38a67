import { TestMesos } from "@drover/lib/test/mesos";
import { serviceProgram } from "@drover/lib/test/service-program";
import { MarathonProcess } from "./marathon-process";

/** A Mesos cluster with any number of Marathon processes. */
export class TestCluster {
  private constructor(
    readonly mesos: TestMesos,
    private readonly bundle: string,
  ) {}

  /** @param name see {@link TestMesos.start} */
  static async start(name = "marathon"): Promise<TestCluster> {
    const mesos = await TestMesos.start(name);
    return new TestCluster(mesos, await serviceProgram("marathon"));
  }

  /** @param path the ZooKeeper path; instances with the same path share state and elect a leader */
  async marathon(path: string, environment: Record<string, string> = {}): Promise<MarathonProcess> {
    const marathon = await MarathonProcess.start(this.bundle, {
      MARATHON_MASTER: this.mesos.zk,
      MARATHON_ZK: `zk://${this.mesos.zookeeper.server}${path}`,
      MARATHON_FRAMEWORK_NAME: path.slice(1),
      MARATHON_FAILOVER_TIMEOUT: "10",
      // Long enough that a loaded host does not expire the session.
      MARATHON_ZK_SESSION_TIMEOUT: "20000",
      ...environment,
    });
    this.mesos.add(marathon);
    return marathon;
  }
}

/** A shell command that serves HTTP on `$PORT0`, with the status code from the sandbox file `status` (default: 200). */
export const webServer = `exec ${process.execPath} -e "${[
  "const fs = require('fs');",
  "require('http').createServer((q, r) => {",
  "  const status = fs.existsSync('status') ? Number(fs.readFileSync('status')) : 200;",
  "  r.writeHead(status).end(process.env.MARATHON_APP_VERSION);",
  "}).listen(process.env.PORT0)",
].join(" ")}"`;
