import { MockHttpServer, type MockRequest, type MockResponse, Schedule } from "./mock-http";

interface Volume {
  id: string;
  name: string;
  status: string;
  size: number;
  volume_type: string;
  availability_zone: string;
  encrypted: boolean;
  created_at: string;
  metadata: Record<string, string>;
  attachments: { server_id: string; attachment_id: string; device: string }[];
}

interface Snapshot {
  id: string;
  name: string;
  status: string;
  volume_id: string;
  size: number;
  metadata: Record<string, string>;
}

/**
 * The volume APIs of Keystone v3, Cinder v3 and Nova v2.1, following the public references. Changes take time, and
 * conflicting requests are rejected.
 */
export class MockOpenStack {
  readonly volumes = new Map<string, Volume>();
  readonly snapshots = new Map<string, Snapshot>();
  /** Volumes or snapshots per page of a list. */
  pageSize = 100;
  /** Nova's servers, and whether each responds to a detach request. */
  readonly servers = new Map<string, boolean>();
  /**
   * How long changes take, in seconds. A detach needs all but one of Nova's eight attempts. The back end is thick LVM at
   * 50 MB/s, which copies a snapshot in full and overwrites whatever is deleted.
   */
  readonly seconds = { create: 5, attach: 15, detach: 140, extend: 5, snapshot: 5, perGb: 20 };
  /** Whether the hypervisor can add a disk. Nova undoes an attachment that fails there. */
  hasFreePort = true;
  /** Like Ceph, which keeps a snapshot while a volume that was created from it exists. */
  keepsSnapshots = false;
  allowsForceDetach = true;
  tokens = 0;
  private readonly changes = new Schedule();
  private made = 0;

  private constructor(readonly http: MockHttpServer) {}

  static async open(): Promise<MockOpenStack> {
    let mock: MockOpenStack | undefined;
    const http = await MockHttpServer.open((request) => {
      if (!mock) throw new Error("received a request before the mock was ready");
      return mock.answer(request);
    });
    mock = new MockOpenStack(http);
    return mock;
  }

  private answer(request: MockRequest): MockResponse {
    const { method, path, headers } = request;
    this.changes.finishDue();
    if (path === "/v3/auth/tokens") return this.token();
    if (headers["x-auth-token"] !== `token-${this.tokens}`)
      return refusal(401, "The request you have made requires authentication.");
    const [, service, ...rest] = path.split("/");
    return service === "volume" ? this.cinder(method, rest, request) : this.nova(method, rest, request);
  }

  private token(): MockResponse {
    this.tokens++;
    const endpoints = (path: string) => [
      { interface: "internal", region: "one", url: "http://internal.invalid" },
      { interface: "public", region: "two", url: "http://elsewhere.invalid" },
      { interface: "public", region: "one", url: `${this.http.url}/${path}` },
    ];
    return {
      status: 201,
      headers: { "X-Subject-Token": `token-${this.tokens}` },
      body: {
        token: {
          expires_at: new Date(Date.now() + 3_600_000).toISOString(),
          catalog: [
            { type: "volumev3", endpoints: endpoints("volume") },
            { type: "compute", endpoints: endpoints("compute") },
          ],
        },
      },
    };
  }

  private cinder(method: string, [kind, id = "", action]: string[], { query, body }: MockRequest): MockResponse {
    if (method === "GET" && id === "detail") {
      return kind === "volumes" ? this.list(kind, this.volumes, query) : this.list("snapshots", this.snapshots, query);
    }
    if (kind === "snapshots") return this.snapshot(method, id, body);
    if (method === "POST" && id === "") return this.create((body as { volume: Record<string, unknown> }).volume);
    const volume = this.volumes.get(id);
    if (!volume) return refusal(404, `Volume ${id} could not be found.`);
    if (method === "GET") return { status: 200, body: { volume } };
    if (method === "PUT" && action === undefined) {
      // Cinder's volume_update deletes the keys that the request leaves out.
      volume.metadata = (body as { volume: Partial<Volume> }).volume.metadata ?? volume.metadata;
      return { status: 200, body: { volume } };
    }
    if (method === "DELETE") {
      if (volume.status !== "available" && !volume.status.startsWith("error")) return refusal(400, "must be available");
      if ([...this.snapshots.values()].some(({ volume_id }) => volume_id === id)) {
        return refusal(400, "must not have snapshots");
      }
      volume.status = "deleting";
      this.changes.after(volume.size * this.seconds.perGb, () => this.volumes.delete(id));
      return { status: 202 };
    }
    return action === "action" ? this.act(volume, body as Record<string, Record<string, unknown>>) : refusal(405, "no");
  }

  private list(kind: string, all: Map<string, { name: string }>, query: URLSearchParams): MockResponse {
    const name = query.get("name");
    const found = [...all.values()].filter((one) => name === null || one.name === name);
    const from = Number(query.get("offset"));
    const next = new URLSearchParams({ ...(name === null ? {} : { name }), offset: String(from + this.pageSize) });
    const href = `${this.http.url}/volume/${kind}/detail?${next}`;
    const links = from + this.pageSize < found.length ? { [`${kind}_links`]: [{ rel: "next", href }] } : {};
    return { status: 200, body: { [kind]: found.slice(from, from + this.pageSize), ...links } };
  }

  private snapshot(method: string, id: string, body: unknown): MockResponse {
    if (method === "POST") {
      const { name, volume_id, metadata } = (body as { snapshot: Snapshot }).snapshot;
      const size = this.volumes.get(volume_id)?.size ?? 0;
      const made = { id: `snapshot-${++this.made}`, name, status: "creating", volume_id, size, metadata };
      this.snapshots.set(made.id, made);
      this.changes.after(this.seconds.snapshot, () => Object.assign(made, { status: "available" }));
      return { status: 202, body: { snapshot: made } };
    }
    const snapshot = this.snapshots.get(id);
    if (!snapshot) return refusal(404, `Snapshot ${id} could not be found.`);
    snapshot.status = "deleting";
    this.changes.after(snapshot.size * this.seconds.perGb, () =>
      this.keepsSnapshots ? Object.assign(snapshot, { status: "available" }) : this.snapshots.delete(id),
    );
    return { status: 202 };
  }

  private create(asked: Record<string, unknown>): MockResponse {
    const id = `0a1b2c3d-0000-4000-8000-${String(++this.made).padStart(12, "0")}`;
    const type = String(asked.volume_type ?? "plain");
    if (type === "none") return refusal(404, "Volume type with name none could not be found.");
    const source = this.volumes.get(this.snapshots.get(String(asked.snapshot_id))?.volume_id ?? "");
    const zone = String(asked.availability_zone ?? source?.availability_zone ?? "nova");
    if (source && zone !== source.availability_zone) return refusal(400, "must be in the snapshot's zone");
    const volume: Volume = {
      id,
      name: String(asked.name),
      status: "creating",
      size: Number(asked.size),
      volume_type: type,
      availability_zone: zone,
      encrypted: type === "luks",
      created_at: "2026-01-01T00:00:00.000000",
      metadata: asked.metadata as Record<string, string>,
      attachments: [],
    };
    this.volumes.set(id, volume);
    this.changes.after(this.seconds.create + (asked.snapshot_id ? volume.size * this.seconds.perGb : 0), () => {
      volume.status = type === "broken" ? "error" : "available";
    });
    return { status: 202, body: { volume } };
  }

  private act(volume: Volume, body: Record<string, Record<string, unknown>>): MockResponse {
    if (body["os-force_detach"]) {
      if (!this.allowsForceDetach)
        return refusal(403, "Policy doesn't allow volume_extension:volume_admin_actions:force_detach");
      volume.attachments = volume.attachments.filter(
        ({ attachment_id }) => attachment_id !== body["os-force_detach"]?.attachment_id,
      );
      volume.status = "available";
      return { status: 202 };
    }
    volume.status = "extending";
    this.changes.after(this.seconds.extend, () => {
      volume.size = Number(body["os-extend"]?.new_size);
      volume.status = volume.attachments.length > 0 ? "in-use" : "available";
    });
    return { status: 202 };
  }

  private nova(method: string, [, server = "", , id = ""]: string[], { body }: MockRequest): MockResponse {
    const letsGo = this.servers.get(server);
    if (letsGo === undefined) return refusal(404, `Instance ${server} could not be found.`);
    if (method === "POST") {
      const { volumeId } = (body as { volumeAttachment: { volumeId: string } }).volumeAttachment;
      const volume = this.volumes.get(volumeId);
      if (!volume) return refusal(404, "no volume");
      if (volume.status !== "available") return refusal(400, `status must be available, is ${volume.status}`);
      volume.status = "attaching";
      this.changes.after(this.seconds.attach, () => {
        volume.status = this.hasFreePort ? "in-use" : "available";
        if (!this.hasFreePort) return;
        // libvirt's guess, which is wrong here on purpose.
        volume.attachments = [{ server_id: server, attachment_id: `at-${volumeId}`, device: "/dev/vdb" }];
      });
      return {
        status: 200,
        body: { volumeAttachment: { id: volumeId, volumeId, serverId: server, device: "/dev/vdb" } },
      };
    }
    const volume = this.volumes.get(id);
    if (!volume?.attachments.some(({ server_id }) => server_id === server)) return refusal(404, "not attached");
    volume.status = "detaching";
    if (letsGo) {
      this.changes.after(this.seconds.detach, () => {
        volume.attachments = [];
        volume.status = "available";
      });
    }
    return { status: 202 };
  }
}

function refusal(code: number, message: string): MockResponse {
  return { status: code, body: { error: { code, message } }, headers: { "x-openstack-request-id": "req-7" } };
}
