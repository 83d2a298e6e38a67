import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Machines } from "../../../../plugins/drover/test/machines";
import { until } from "../../../cluster/support/until";
import type { Change } from "../../../mocks/store";
import { Guest, hardwareAddressOf } from "../guest";
import { addresses } from "./addresses";
import { Instance, type InstanceArgs, type OsProfile } from "./instance";
import type { Platform } from "./platform";

/** The machines' numbers. Those of the bastion and the members give the first addresses of their subnets. */
export const numbers = { ops100: 0, bastion: 26, containerMember: 58, guestMember: 59 };

/** By instance id. One emulated guest is all that two cores can run beside the cluster. */
const members = [numbers.containerMember, numbers.guestMember];

/** The mock of Resource Manager accepts only the slaves' identity. */
const identities: Record<string, string> = { core: "core", slaves: "me" };

/** cloud-init recognizes Azure by this chassis asset tag. */
const assetTag = "7783-7084-3265-9085-8269-3286-77";

const trustedCertificates = "/etc/ssl/certs/ca-certificates.crt";

interface Model {
  osProfile: OsProfile & { computerNamePrefix: string };
  storageProfile: { osDisk: object };
}

interface ScaleSet {
  vmScaleSetName: string;
  sku: { capacity: number };
  zones: string[];
  virtualMachineProfile: Model & { extensionProfile: { extensions: [{ protectedSettings: { script: string } }] } };
}

/** Boots and deletes machines as the program's Azure resources change. A scale set's second member is a QEMU guest. */
export class Compute {
  guest: Guest | undefined;

  /** @param keyFile the cluster's SSH key, once it exists */
  constructor(
    private readonly machines: Machines,
    private readonly platform: Platform,
    private readonly keyFile: string,
  ) {}

  instance(number: number): Instance | undefined {
    return this.platform.instances.get(this.machines.address(number));
  }

  /** @returns the outputs that differ from the mock provider's */
  async apply({ type, name, inputs }: Change): Promise<object> {
    const number = name.startsWith("bastion") ? numbers.bastion : numbers.ops100;
    switch (type.split(":")[2]) {
      case "PublicIPAddress":
        // The load balancer would pass every connection to the only core machine.
        return { ipAddress: this.machines.address(number) };
      case "UserAssignedIdentity":
        return { clientId: identities[name] };
      case "Registry":
        return { name };
      case "VirtualMachine":
        await (inputs ? this.addMachine(number, Object(inputs)) : this.remove(number));
        break;
      case "VirtualMachineScaleSet":
        if (inputs) await this.scale(Object(inputs));
        else for (const member of members) await this.remove(member);
    }
    return {};
  }

  /** Announces an event, and waits for the machine's approval. Azure would go ahead without it. */
  async announce(number: number, event: "Reboot" | "Terminate"): Promise<void> {
    const instance = this.instance(number);
    const seconds = { Reboot: 900, Terminate: 600 }[event];
    instance?.schedule(event, seconds);
    await until(
      `the approval of ${event}`,
      seconds,
      async () => instance?.event?.EventStatus === "Started" || undefined,
    );
  }

  private async addMachine(number: number, model: Model & { vmName: string; zones: string[]; identity?: object }) {
    const { vmName: name, zones, osProfile, storageProfile } = model;
    const identity = model.identity && identities.core;
    const args = { name, zone: zones[0] ?? "", osProfile, osDisk: storageProfile.osDisk, identity };
    await this.startContainer(number, this.register(number, args));
  }

  private async scale(set: ScaleSet): Promise<void> {
    for (const [id, number] of members.entries()) {
      const isWanted = id < set.sku.capacity;
      if (isWanted && !this.instance(number)) await this.addMember(number, id, set);
      if (!isWanted && this.instance(number)) await this.announce(number, "Terminate").then(() => this.remove(number));
    }
  }

  /** As on Azure, a member is provisioned once its extension has finished. */
  private async addMember(number: number, id: number, set: ScaleSet): Promise<void> {
    const { osProfile, storageProfile, extensionProfile } = set.virtualMachineProfile;
    const script = atob(extensionProfile.extensions[0].protectedSettings.script);
    const instance = this.register(number, {
      name: `${set.vmScaleSetName}_${id}`,
      zone: set.zones[id] ?? "",
      osProfile: { ...osProfile, computerName: osProfile.computerNamePrefix + String(id).padStart(6, "0") },
      osDisk: storageProfile.osDisk,
      identity: identities.slaves,
      script,
    });
    if (number !== numbers.guestMember) {
      await this.startContainer(number, instance);
      await this.machines.run(number, script);
      return;
    }
    this.guest = await this.startGuest(number, instance);
    const state = await until("the guest's provisioning state", 1200, async () => instance.reports[0]);
    if (state !== "Ready") throw new Error(`provisioning failed: ${state}`);
    const code = await until("the guest's extension", 2400, async () => instance.extensionExitCode);
    if (code !== 0) throw new Error(`the extension exited with code ${code}`);
  }

  private register(number: number, args: Omit<InstanceArgs, "address" | "hardwareAddress">): Instance {
    const address = this.machines.address(number);
    const instance = new Instance({ ...args, address, hardwareAddress: hardwareAddressOf(number) });
    this.platform.instances.set(address, instance);
    return instance;
  }

  private startContainer(number: number, { args: { osProfile } }: Instance): Promise<void> {
    const trust = `--volume=${this.platform.certificate.file}:${trustedCertificates}:ro`;
    const options = [trust, `--dns=${addresses.platform}`];
    return this.machines.start(number, atob(osProfile.customData), options, osProfile.computerName);
  }

  private startGuest(number: number, instance: Instance): Promise<Guest> {
    const { machines, platform } = this;
    const cdrom = mkdtempSync(join(platform.certificate.folder, "cdrom-"));
    writeFileSync(join(cdrom, "ovf-env.xml"), instance.ovf);
    // cloud-init finds its primary interface by these routes, and the wire server by option 245.
    const routes = [addresses.platform, addresses.metadata].map((address) => `${address}/32,${machines.gateway}`);
    return Guest.startQemu(machines, number, {
      system: "azure",
      cpus: 2,
      files: { [trustedCertificates]: readFileSync(platform.certificate.file, "utf8") },
      cloud: {
        cdrom,
        dhcpOptions: [`121,${routes.join()}`, `245,${addresses.platform}`, `option:dns-server,${addresses.platform}`],
        qemuOptions: ["-uuid", instance.vmId, "-smbios", `type=3,asset=${assetTag}`],
        login: { ...machines.target(number), privateKey: readFileSync(this.keyFile, "utf8") },
      },
    });
  }

  private async remove(number: number): Promise<void> {
    if (!this.instance(number)) return;
    await (number === numbers.guestMember ? this.guest?.remove() : this.machines.lose(number, true));
    this.platform.instances.delete(this.machines.address(number));
  }
}
