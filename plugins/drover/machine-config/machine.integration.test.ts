import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { catchUpKeys } from "../../../components/auth/catch-up-keys";
import { configFetcher, configServer, fetchKeys } from "../../../templates/machine/catch-up";
import { type ConfigPart, reload } from "../../../templates/machine/config";
import { until } from "../../../test/cluster/support/until";
import { baseParts, Machines } from "../test/machines";
import { MachineConfigurator, UnitFailure } from "./machine";
import { publish } from "./publish";

const [core, slave] = [1, 2];
const seeds = [{ generation: 0, secret: "seed" }];
let machines: Machines;
let serial = 1;

/** A service that runs as long as its file does not say "broken", and logs what it has read. */
function service(name: string, text: string, more: Partial<ConfigPart> = {}): ConfigPart {
  const [file, log] = [`/etc/drover/${name}/text`, `/run/${name}.log`];
  const unit = `[Service]
ExecStart=/bin/sh -c '! grep broken ${file} && echo "start $(cat ${file})" >>${log} && exec sleep infinity'
ExecReload=/bin/sh -c 'echo "reload $(cat ${file})" >>${log}'
Restart=always
RestartSec=1h
[Install]
WantedBy=multi-user.target
`;
  const check = `tail -n 1 ${log} | grep -qx "start $(cat ${file})"`;
  return { name, files: [{ path: file, content: text }], units: { [`${name}.service`]: unit }, check, ...more };
}

const base = (exit: number | string): ConfigPart => ({
  name: "base",
  units: {
    "base.service": `[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=sh -c 'exit ${exit}'\n[Install]\nWantedBy=multi-user.target\n`,
  },
});

const requiresBase = {
  path: "/etc/systemd/system/two.service.d/base.conf",
  content: "[Unit]\nRequires=base.service\nAfter=base.service\n",
};

const slaveParts = (...parts: ConfigPart[]) => [
  ...baseParts,
  fetchKeys(catchUpKeys(seeds, "slave")),
  configFetcher("web", [machines.address(core)]),
  ...parts,
];
const configurationOf = (...parts: ConfigPart[]) => ({
  parts: slaveParts(...parts),
  serial: ++serial,
  neighbour: machines.address(core),
});

/** Prepares a change of the slave, and passes the machine to `work`. @returns the planned actions */
async function change(parts: ConfigPart[], work?: (machine: MachineConfigurator) => Promise<unknown>) {
  const machine = new MachineConfigurator(machines.target(slave), 60, () => {});
  try {
    const plan = await machine.prepare(configurationOf(...parts), []);
    await (work ? work(machine) : machine.apply().then(() => machine.commit()));
    return plan;
  } finally {
    machine.close();
  }
}

/** What the services have logged since the last call. */
const events = (name: string) => machines.run(slave, `cat /run/${name}.log; : >/run/${name}.log`);

/** Empties the log only once it has a line, because a line that is written meanwhile would be lost. */
async function started(name: string): Promise<string> {
  await until(`the start of ${name}`, 60, async () => (await machines.run(slave, `cat /run/${name}.log`)) || undefined);
  return events(name);
}

beforeAll(async () => {
  machines = await Machines.make("config");
  await Promise.all([
    machines.boot(core, [configServer(catchUpKeys(seeds, "core"))]),
    machines.boot(slave, slaveParts(service("one", "1"), service("two", "1")).slice(baseParts.length)),
  ]);
  await Promise.all([started("one"), started("two")]);
}, 300_000);
afterAll(() => machines?.remove());

describe("an update", () => {
  it("does nothing without a change, and repairs a file that was edited on the machine", async () => {
    const parts = [service("one", "1"), service("two", "1")];
    expect((await change(parts)).actions).toEqual([]);
    await machines.run(slave, "echo edited >/etc/drover/two/text");
    expect((await change(parts)).actions).toEqual([{ method: "restart", unit: "two.service" }]);
    expect([await events("one"), await events("two")]).toEqual(["", "start 1"]);
  });

  it("reloads a unit where that is enough, and replaces placeholders only in templates", async () => {
    const text = { name: "text", files: [{ path: "/etc/drover/password", content: "@HOSTNAME@" }] };
    const template = { onChange: reload("one.service"), isTemplate: true };
    await change([service("one", "@HOSTNAME@ @ADDRESS@", template), service("two", "1"), text]);
    expect(await machines.run(slave, "cat /etc/drover/password")).toBe("@HOSTNAME@");
    expect([await events("one"), await events("two")]).toEqual([`reload m2 ${machines.address(slave)}`, ""]);
  });

  it.each([
    [{ prepare: "echo no room; exit 1" }, "no room"],
    [{ images: ["drover/absent:0123456789ab"] }, "drover/absent:0123456789ab is not on the machine"],
  ])("changes nothing when %j cannot be prepared", async (more, message) => {
    await expect(change([service("one", "2"), service("two", "2", more)])).rejects.toThrow(message);
    expect(await machines.run(slave, "cat /etc/drover/two/text /run/one.log /run/two.log")).toBe("1");
  });

  it("rolls back files, added units and removed units when a unit fails", async () => {
    await change([service("one", "1"), service("two", "1"), service("old", "1")]);
    await Promise.all([events("one"), started("old")]);

    await change([service("one", "2"), service("two", "broken"), service("new", "1")], async (machine) => {
      await expect(machine.apply()).rejects.toThrow(UnitFailure);
      await machine.rollBack();
    });

    expect([await events("one"), await events("two"), await started("old")]).toEqual([
      "start 2\nstart 1",
      "start 1",
      "start 1",
    ]);
    expect(
      await machines.run(
        slave,
        "systemctl is-active new || true; ls /etc/drover /etc/systemd/system | grep -E '^(new|old)'",
      ),
    ).toBe("inactive\nold\nold.service");
  });

  it("goes back to the last finished configuration after two interruptions", async () => {
    await change([service("one", "2"), service("two", "1")], (machine) => machine.apply());
    const plan = await change([service("one", "3"), service("two", "1")], async (machine) => {
      await machine.apply();
      await machine.rollBack();
    });
    expect(plan.isUnfinished).toBe(true);
    expect(await events("one")).toBe("start 2\nstart 3\nstart 1");
    await started("old");
  });

  it("starts the units that stopped with the failed one", async () => {
    const others = [
      service("one", "1"),
      service("old", "1"),
      service("two", "1"),
      { name: "needs", files: [requiresBase] },
    ];
    await change([base(0), ...others]);
    await events("two");

    await change([base(1), ...others], async (machine) => {
      await expect(machine.apply()).rejects.toThrow(UnitFailure);
      await machine.rollBack();
    });

    expect(await started("two")).toBe("start 1");
  });

  it("starts a unit again if its restart collides with the one that a required unit has caused", async () => {
    const failsOnce = {
      ...requiresBase,
      content: `${requiresBase.content}[Service]\nExecStartPre=sh -c '! rm /run/taken'\n`,
    };
    // Between the two restarts, as Docker does when it finishes creating the container of an interrupted start.
    const takesName = service("old", "2", { check: "test -s /run/two.log && touch /run/taken" });

    await change([
      base("00"),
      service("one", "1"),
      takesName,
      service("two", "2"),
      { name: "needs", files: [failsOnce] },
    ]);

    expect(await machines.run(slave, "test ! -e /run/taken && systemctl is-active two")).toBe("active");
  });

  it("removes a part with its unit and what it has created, and restores a file of the machine's owner", async () => {
    await machines.run(slave, "echo theirs >/etc/owned.conf; mkdir /opt/made");
    const guest = { name: "guest", files: [{ path: "/etc/owned.conf", content: "ours" }], creates: ["/opt/made"] };
    await change([service("one", "1"), service("old", "1"), guest]);
    expect(await machines.run(slave, "cat /etc/owned.conf")).toBe("ours");

    await change([service("one", "1")]);

    const left =
      "cat /etc/owned.conf; systemctl is-active old || true; find /opt /etc -name made -o -name 'old*' -o -name 'two*'";
    expect(await machines.run(slave, left)).toBe("theirs\ninactive");
  });
});

describe("a slave that was down", () => {
  const fetchNow = () => machines.run(slave, "drover-fetch-config 2>&1 || echo failed");
  const leave = (...parts: ConfigPart[]) => publish([machines.target(core)], "web", configurationOf(...parts));

  it("fetches what was published for it, and reports that to the core", async () => {
    await leave(service("one", "fetched"));
    await machines.run(slave, "systemctl restart drover-fetch-config");
    // The part's health check reads the log until then.
    await until(
      "its report",
      60,
      async () => (await machines.run(core, "cat /run/drover-slave-config/m2")) === `web ${serial}` || undefined,
    );
    expect(await events("one")).toBe("start fetched");
    await machines.run(slave, "systemctl stop drover-fetch-config");
  });

  it("rolls back a configuration that fails, and does not try it again", async () => {
    await leave(service("one", "broken"));
    expect(await fetchNow()).toMatch(/one.service has failed.*failed$/s);
    expect(await fetchNow()).toBe("");
    expect(await events("one")).toBe("start fetched");
  });

  it("ignores a configuration that is older than its own", async () => {
    await leave(service("one", "stale"));
    await change([service("one", "pushed")]);
    await fetchNow();
    expect(await events("one")).toBe("start pushed");
  });

  it.each(["key", "known_hosts"])("gets nothing with the %s of another cluster", async (file) => {
    const { files = [] } = fetchKeys(catchUpKeys([{ generation: 0, secret: "other" }], "slave"));
    const { path, content } = files.find((each) => each.path.endsWith(file)) ?? {};
    await leave(service("one", "secret"));
    await machines.run(slave, `cp ${path} /run/saved; printf %s '${content}' >${path}`);
    expect(await fetchNow()).toBe("failed");
    await machines.run(slave, `cp /run/saved ${path}`);
    expect(await events("one")).toBe("");
  });
});
