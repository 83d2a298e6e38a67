import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { beforeAll, describe, expect, it } from "vitest";
import { filesOf } from "../../templates/cloud-init/test/in-machine";
import { build } from "./program";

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
    const dropIn = "/etc/systemd/system/drover-resolver.service.d/30-nsswitch.conf";
    const hosts = "grep ^hosts: /etc/nsswitch.conf";
    for (const text of [azure["core machine"], ...Object.values(openStack)]) expect(text).toContain(dropIn);
    const [before, after] = provision(
      azure.slave,
      `${hosts}; sed -n 's/^ExecStartPost=//p' ${dropIn} | sh; ${hosts}`,
    ).split("\n");
    expect(before?.includes(" resolve ")).toBe(release === "trixie");
    expect(after).toMatch(/^hosts: +files dns$/);
  });

  it("come with udev rules for SCSI data disks, and from Debian 13 on for NVMe", () => {
    const { stdout: rules } = run("cat /lib/udev/rules.d/*azure*");
    expect(rules).toContain('{fabric_scsi_controller}="scsi1"');
    expect(rules.includes("/by-lun/")).toBe(release === "trixie");
  });
});
