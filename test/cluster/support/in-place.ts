import { readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { exec } from "../../../cli/host/exec";
import { imagesFile } from "../../../cli/host/paths";
import type { BuildRecord } from "../../../components/build-record";
import { derivedTag, docker } from "./engine";
import type { PublicEndpoint } from "./public-endpoint";
import { ensure, until } from "./until";

export const echoPort = 10555;

const echoServer = `use IO::Socket::INET; $SIG{CHLD} = "IGNORE"; $| = 1;
$server = IO::Socket::INET->new(LocalPort => $ENV{PORT0}, Listen => 16, ReuseAddr => 1) or die;
while (1) { $client = $server->accept or next; unless (fork) { print $client $_ while <$client>; exit } close $client }`;

const small = { cpus: 0.1, mem: 32 };

/** Each writer exits when its volume rejects a write, which would change its task id. */
const keepWriting = (file: string) =>
  `echo started >>${file}; while date >${file}.now && sync ${file}.now; do sleep 1; done`;

/** Starts a command task that echoes on a service port, a pod, and tasks with a block volume and a persistent volume. */
export async function deployEveryKind(endpoint: PublicEndpoint): Promise<void> {
  const post = (path: string, body: object) => endpoint.marathon(path, { method: "POST", body, timeoutSeconds: 60 });
  await post("/v2/apps", {
    id: "/echo",
    ...small,
    cmd: 'exec perl -e "$SERVER"',
    env: { SERVER: echoServer },
    portDefinitions: [{ port: echoPort }],
  });
  await post("/v2/apps", {
    id: "/blocks",
    ...small,
    cmd: keepWriting("/data/starts"),
    container: {
      type: "DOCKER",
      docker: { image: "nginx:latest" },
      volumes: [
        {
          containerPath: "/data",
          mode: "RW",
          external: { name: "blocks", provider: "dvdi", options: { "dvdi/driver": "rexray" } },
        },
      ],
    },
  });
  const volumes = [{ containerPath: "data", mode: "RW", persistent: { size: 10 } }];
  const notes = {
    id: "/keep/notes",
    role: "keep",
    ...small,
    cmd: keepWriting("data/starts"),
    container: { type: "MESOS", volumes },
  };
  await post("/v2/groups", { id: "/keep", apps: [notes] });
  await post("/v2/pods", {
    id: "/pair",
    containers: ["one", "two"].map((name) => ({
      name,
      resources: small,
      image: { kind: "DOCKER", id: "nginx:latest" },
      exec: { command: { shell: "exec sleep infinity" } },
    })),
  });
  await until("a task of every kind", 180, async () => {
    const { tasks } = await placement(endpoint);
    for (const name of ["echo", "blocks", "keep_notes", "pair"])
      ensure(
        tasks.some((id) => id.startsWith(`${name}.`)),
        tasks,
      );
    ensure((await endpoint.marathon<unknown[]>("/v2/deployments")).length === 0, "a deployment is running");
    return true;
  });
}

interface MesosState {
  slaves: { id: string; active: boolean }[];
  frameworks: { tasks: { id: string; state: string }[] }[];
}

/** The ids of the active agents and of the running tasks, except the registry's, whose image is Drover's. */
export async function placement(endpoint: PublicEndpoint): Promise<{ agents: string[]; tasks: string[] }> {
  const { slaves, frameworks } = await endpoint.mesos<MesosState>("/state");
  const running = frameworks.flatMap(({ tasks }) => tasks).filter(({ state }) => state === "TASK_RUNNING");
  return {
    agents: slaves.flatMap(({ id, active }) => (active ? id : [])).sort(),
    tasks: running.flatMap(({ id }) => (id.startsWith("docker.") ? [] : id)).sort(),
  };
}

/** One TCP connection to the echo task through a slave's proxy. It is never opened again. */
export class OpenConnection {
  private received = "";
  private sent = 0;
  private closed: string | undefined;
  private readonly socket;
  private readonly heartbeat;

  private constructor(address: string) {
    this.socket = connect(echoPort, address).setEncoding("utf8");
    this.socket.on("data", (text: string) => {
      this.received += text;
    });
    this.socket.on("error", ({ message }) => {
      this.closed = message;
    });
    this.socket.on("close", () => {
      this.closed ??= `closed at ${new Date().toISOString()}`;
    });
    this.heartbeat = setInterval(() => this.socket.write("still here\n"), 1_000);
  }

  static to(address: string): Promise<OpenConnection> {
    return until(`the echo task behind ${address}`, 60, async () => {
      const connection = new OpenConnection(address);
      if ((await connection.state()) === "open") return connection;
      connection.close();
      return undefined;
    });
  }

  /** "open" once a new line has come back, or else why the connection has ended. */
  state(): Promise<string> {
    const line = `line ${++this.sent}\n`;
    this.socket.write(line);
    return until("an echo", 30, async () => (this.received.includes(line) ? "open" : this.closed));
  }

  close(): void {
    clearInterval(this.heartbeat);
    this.socket.destroy();
  }
}

/**
 * What Drover has put on a slave: files with their content and mode, units, firewall rules and images.
 * Its name, address and zone are masked, so that two slaves can be compared.
 */
export async function inventory(container: string): Promise<string[]> {
  const script = String.raw`address=$(hostname -i)
find /etc/drover /etc/docker /etc/systemd /etc/apt /etc/ssh/sshd_config.d /etc/ssl/gluster* /usr/local /opt /home/drover/.ssh -not -type d | sort |
while read -r file; do
  content=$(sed "s/$(hostname)/HOST/g; s/$address\b/ADDRESS/g; s/zone:[a-z]*/ZONE/" "$file" 2>/dev/null | md5sum)
  echo "file $file $(stat -c '%a %U:%G' "$file") $content"
done
systemctl list-unit-files --state=enabled --no-legend | awk '{ print "enabled", $1 }'
systemctl list-units --state=active --type=service,timer --no-legend --plain 'drover-*' edge.service haproxy.service volumes.service mesos-agent.service | awk '{ print "active", $1 }'
{ iptables -t mangle -S; iptables -t nat -S | grep DROVER; } | sed -E 's/[0-9a-f]{64}/ID/'
docker image ls --format 'image {{.Repository}}:{{.Tag}} {{.ID}}' | grep -E '^image (drover/|nginx:|postgis:)' | sort`;
  return (await docker("exec", container, "bash", "-c", script)).trimEnd().split("\n");
}

/** Gives plain `pulumi up` other images, as set-up does after a new release. */
export class ImageEdits {
  private readonly original = readFileSync(imagesFile, "utf8");
  private built = 0;

  get current(): BuildRecord["images"] {
    return (JSON.parse(readFileSync(imagesFile, "utf8")) as BuildRecord).images;
  }

  /** Builds on top of the present image. @param command a shell command that changes it */
  async derive(name: string, command: string): Promise<string> {
    const base = this.current[name] ?? "";
    const user = (await docker("image", "inspect", "--format", "{{.Config.User}}", base)).trim() || "root";
    const reference = `drover/${name}:${derivedTag}${String(this.built++).padStart(4, "0")}`;
    const input = `FROM ${base}\nUSER root\nRUN ${command}\nUSER ${user}\n`;
    await exec("docker", ["build", "--quiet", "--force-rm", "--network=none", "--tag", reference, "-"], {
      input,
      timeoutMs: 120_000,
    });
    return reference;
  }

  use(images: BuildRecord["images"]): void {
    writeFileSync(imagesFile, JSON.stringify({ ...JSON.parse(this.original), images: { ...this.current, ...images } }));
  }

  /** The images stay, because deleting the cluster needs them. */
  restore(): void {
    writeFileSync(imagesFile, this.original);
  }
}
