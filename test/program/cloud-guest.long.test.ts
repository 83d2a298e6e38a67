import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { publish } from "../../plugins/drover/machine-config/publish";
import { baseParts, Machines } from "../../plugins/drover/test/machines";
import { placeholders } from "../../templates/cloud-init/placeholders";
import { filesOf } from "../../templates/cloud-init/test/in-machine";
import { poolConfigName, reportsFolder } from "../../templates/machine/catch-up";
import { type ConfigPart, secretFiles } from "../../templates/machine/config";
import { nsswitchScript } from "../../templates/machine/resolver";
import { until } from "../cluster/support/until";
import { type Built, build, machineFiles, machineParts, shipped } from "./program";

const builds = { azure: await build("azure"), openstack: await build("openstack") };

/** The user data of a cloud's resource, wherever its inputs have it. */
function userData(cloud: keyof typeof builds, resource: string): string {
  const inputs = JSON.stringify(builds[cloud].resources.get(resource)?.inputs);
  return Buffer.from(/"(?:customData|userData)":"([^"]+)"/.exec(inputs)?.[1] ?? "", "base64").toString();
}

const azure = {
  bastion: userData("azure", "azure-native:compute:VirtualMachine::bastion"),
  "core machine": userData("azure", "azure-native:compute:VirtualMachine::ops100"),
  slave: userData("azure", "azure-native:compute:VirtualMachineScaleSet::pool-slave"),
};
const openStack = {
  "core machine": userData("openstack", "openstack:compute/instance:Instance::ops100"),
  slave: userData("openstack", "openstack:compute/instance:Instance::slave-000"),
};

describe.each(["bookworm", "trixie"])("the cloud-init and Azure guest agent of Debian %s", (release) => {
  const image = `drover-test/cloud-guest-${release}`;

  beforeAll(async () => {
    const options = ["--quiet", "--network", "host", "--build-arg", `RELEASE=${release}`, "--tag", image];
    await docker("build", ...options, join(__dirname, "cloud-guest"));
  }, 900_000);

  function run(script: string, input = "") {
    const args = ["run", "--rm", "--interactive", "--network=none", image, "sh", "-ec", script];
    const { status, stdout, stderr } = spawnSync("docker", args, { input, encoding: "utf8", timeout: 200_000 });
    return { status, stdout, output: stdout + stderr };
  }

  /** Provisions a machine, checks its files, account and SSH settings, and runs one more command. */
  function provision(text: string, then: string): string {
    const paths = filesOf(text).map(({ path }) => path);
    const checks = `ls ${paths.join(" ")} /home/drover/.ssh/authorized_keys >/dev/null; mkdir -p /run/sshd; sshd -t`;
    const { status, stdout, output } = run(`provision >&2; ${checks}; ${then}`, text);
    expect(status, output).toBe(0);
    return stdout;
  }

  it.each(Object.entries(azure))("provision an Azure %s, and report it as ready", (_role, text) => {
    expect(provision(text, "wait-for-host-key")).toMatch(/^ready SHA256\S{43}$/m);
  });

  it("would not report a slave without an RSA host key as ready", () => {
    const { output } = run("provision; wait-for-host-key", azure.slave.replace(/^ +- rsa\n/m, ""));
    expect(output).toMatch(/ProvisionError.*Giving up, ssh host key was not found at \S+ssh_host_rsa_key.pub/);
  });

  it.each(Object.entries(openStack))("provision an OpenStack %s", (_role, text) => {
    expect(provision(text, "ls /etc/ssh/*key.pub")).toBe("/etc/ssh/ssh_host_ed25519_key.pub\n");
  });

  it("leave host names to resolv.conf once the resolver unit has run", () => {
    const hosts = "grep ^hosts: /etc/nsswitch.conf";
    const content = machineFiles(builds.azure, "pool-slave").get(nsswitchScript);
    for (const [cloud, machine] of [
      ["azure", "ops100"],
      ["openstack", "ops100"],
      ["openstack", "slave-000"],
    ] as const) {
      expect(machineFiles(builds[cloud], machine).get(nsswitchScript)).toBe(content);
    }
    const [before, after] = run(`${hosts}; sh -c "$(cat)" sh bypass; ${hosts}`, content).stdout.split("\n");
    expect(before?.includes(" resolve ")).toBe(release === "trixie");
    expect(after).toMatch(/^hosts: +files dns$/);
  });

  it("come with udev rules for SCSI data disks, and from Debian 13 on for NVMe", () => {
    const { stdout: rules } = run("cat /lib/udev/rules.d/*azure*");
    expect(rules).toContain('{fabric_scsi_controller}="scsi1"');
    expect(rules.includes("/by-lun/")).toBe(release === "trixie");
  });
});

describe("a new member of a scale set", () => {
  const [core, member] = [0, 20];
  let machines: Machines;

  beforeAll(async () => {
    machines = await Machines.make("scaleSet");
  }, 900_000);
  afterAll(() => machines?.remove(), 60_000);

  /** Only named parts are used, because others query Azure's metadata service. */
  const partsOf = (built: Built, machine: string, ...names: string[]) =>
    names.map((name) => machineParts(built, machine).get(name) as ConfigPart);

  it("waits for the extension's keys, also across a reboot, and then fetches its configuration from a core machine", async () => {
    const built = await build("azure-test", {
      ...shipped("azure-test"),
      "drover:network": { subnet: machines.subnet },
    });
    const { virtualMachineProfile: profile } = Object(
      built.resources.get("azure-native:compute:VirtualMachineScaleSet::pool-slave")?.inputs,
    );
    await Promise.all([
      machines.boot(core, partsOf(built, "ops100", "slave-config")),
      machines.start(member, atob(profile.osProfile.customData)),
    ]);
    const greeter: ConfigPart = {
      name: "greeter",
      isTemplate: true,
      files: secretFiles({ "/etc/drover/greeting": `${placeholders.hostname} at ${placeholders.address}` }),
      units: {
        "greeter.service":
          "[Service]\nExecStart=/bin/cp /etc/drover/greeting /run\nRemainAfterExit=yes\n[Install]\nWantedBy=multi-user.target\n",
      },
    };
    // The extension's script waits for this part's check.
    const agent: ConfigPart = { name: "mesos-agent", check: "test -s /run/greeting" };
    const parts = [...baseParts, ...partsOf(built, "pool-slave", "fetch-keys", "fetch-config"), greeter, agent];
    await machines.run(core, "systemctl start drover-slave-config");
    await publish([machines.target(core)], poolConfigName("slave"), {
      parts,
      serial: 7,
      neighbour: machines.address(core),
    });

    const bootState = () => machines.run(member, "systemctl show --value -p SubState drover-boot");
    await until("the boot script to wait", 240, async () => (await bootState()) === "start-pre" || undefined);
    expect(await machines.run(core, `ls ${reportsFolder}`)).toBe("");

    // Debian starts the guest agent after the target that the boot script holds up at any later boot.
    const unit =
      "[Unit]\nAfter=multi-user.target\n[Service]\nExecStart=sleep 900\n[Install]\nWantedBy=multi-user.target";
    await machines.run(
      member,
      `echo '${unit}' >/etc/systemd/system/walinuxagent.service; systemctl enable walinuxagent`,
    );
    await docker("restart", machines.name(member));
    await until("the guest agent", 60, () => machines.run(member, "systemctl is-active walinuxagent"));

    await machines.run(member, atob(profile.extensionProfile.extensions[0].protectedSettings.script));
    const report = () => machines.run(core, `cat ${reportsFolder}/m${member}`);
    await until("the member's report", 240, async () => (await report()) === "pool_slave 7" || undefined);
    expect(await until("its unit", 60, () => machines.run(member, "cat /run/greeting"))).toBe(
      `m${member} at ${machines.address(member)}`,
    );
    const status =
      "stat -c %a /etc/drover/fetch-config/key /etc/drover/greeting; systemctl is-active docker drover-fetch-config";
    expect(await machines.run(member, status)).toBe("600\n600\nactive\nactive");
  }, 900_000);
});
