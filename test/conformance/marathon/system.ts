import { expect, it } from "vitest";
import type { MarathonApi } from "./api";

export function systemCalls(api: () => MarathonApi): void {
  it("GET /ping returns pong, and HEAD succeeds", async () => {
    const { status, body } = await api().get("/ping");
    expect([status, body.trim()]).toEqual([200, "pong"]);
    expect((await api().get("/ping?from=monitor")).status).toBe(200);
    const head = await api().call("HEAD", "/ping");
    expect([200, 204]).toContain(head.status);
  });

  it("GET /v2/info names the framework, the leader and the configuration", async () => {
    const { status, body } = await api().get("/v2/info");
    expect(status).toBe(200);
    expect(body).toMatchObject({
      name: expect.any(String),
      version: expect.stringMatching(/^\d+\.\d+/),
      elected: expect.any(Boolean),
      leader: expect.stringMatching(/:\d+$/),
      frameworkId: expect.any(String),
      marathon_config: {
        master: expect.any(String),
        failover_timeout: expect.any(Number),
        ha: expect.any(Boolean),
        checkpoint: expect.any(Boolean),
        local_port_min: expect.any(Number),
        local_port_max: expect.any(Number),
        hostname: expect.any(String),
        mesos_role: expect.any(String),
        task_launch_timeout: expect.any(Number),
      },
      zookeeper_config: { zk: expect.stringMatching(/^zk:/), zk_timeout: expect.any(Number) },
      http_config: { http_port: expect.any(Number), https_port: expect.any(Number) },
    });
  });

  it("GET /v2/leader and the X-Marathon-Leader header name the same leader", async () => {
    const { status, body, headers } = await api().get("/v2/leader");
    expect(status).toBe(200);
    expect(Object.keys(body)).toEqual(["leader"]);
    expect(headers.get("x-marathon-leader")).toMatch(new RegExp(`^https?://${body.leader}$`));
  });

  it("GET /metrics returns gauges, and /metrics/prometheus is text if it is served", async () => {
    const { status, body } = await api().get("/metrics");
    expect(status).toBe(200);
    expect(body).toMatchObject({ version: expect.any(String), gauges: expect.any(Object) });
    const prometheus = await api().get("/metrics/prometheus");
    expect([200, 404]).toContain(prometheus.status);
    if (prometheus.status === 200) expect(prometheus.body).toMatch(/^[a-z_]+(\{.*\})? [-0-9.eE+]+$/m);
  });

  it("GET /logging and /config are served", async () => {
    for (const path of ["/logging", "/config"]) {
      expect([path, (await api().get(path)).status]).toEqual([path, 200]);
    }
  });

  it("GET / redirects to the web UI; GET /v2/plugins is empty", async () => {
    const { status, headers } = await api().get("/");
    expect([status, headers.get("location")]).toEqual([302, expect.stringMatching(/\/ui\/$/)]);
    expect((await api().get("/v2/plugins")).body).toEqual({ plugins: [] });
  });

  it("an unsupported method is 405", async () => {
    expect((await api().call("POST", "/v2/info", {})).status).toBe(405);
  });
}
