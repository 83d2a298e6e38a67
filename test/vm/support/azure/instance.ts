import { randomUUID } from "node:crypto";
import { group } from "../../../../services/volumes/test/mock-azure";

/** The part of a machine's or a scale set's model that reaches the guest. */
export interface OsProfile {
  computerName: string;
  adminUsername: string;
  customData: string;
  linuxConfiguration: { ssh: { publicKeys: { path: string; keyData: string }[] } };
}

export interface InstanceArgs {
  /** For a scale set's member: `<scale set>_<instance id>`. */
  name: string;
  address: string;
  hardwareAddress: string;
  zone: string;
  osProfile: OsProfile;
  osDisk: object;
  /** The client id of its managed identity. */
  identity?: string;
  /** The script of its extension. */
  script?: string;
}

/** A request to the wire server or the metadata service. */
export interface GuestRequest {
  method: string;
  url: URL;
  headers: Record<string, unknown>;
  body: string;
}

/** An object is sent as JSON. Undefined rejects the request. */
type Response = string | object | undefined;

export const accessTokenOf = (identity: string) => `for ${identity}`;

/**
 * What Azure tells one machine, and what the machine has reported. The formats follow cloud-init's Azure data source
 * and Microsoft's pages on the metadata service and scheduled events.
 */
export class Instance {
  readonly vmId = randomUUID();
  /** The provisioning states that the guest has sent to the wire server. */
  readonly reports: string[] = [];
  extensionExitCode: number | undefined;
  event: { EventId: string; EventStatus: string; NotBefore: string } | undefined;
  private incarnation = 0;

  constructor(readonly args: InstanceArgs) {}

  /** The file ovf-env.xml on the provisioning CD. */
  get ovf(): string {
    const { computerName, adminUsername, customData } = this.args.osProfile;
    const azure = 'xmlns="http://schemas.microsoft.com/windowsazure"';
    return `<Environment xmlns="http://schemas.dmtf.org/ovf/environment/1">
<ProvisioningSection ${azure}><LinuxProvisioningConfigurationSet>
<HostName>${computerName}</HostName><UserName>${adminUsername}</UserName><CustomData>${customData}</CustomData>
<DisableSshPasswordAuthentication>true</DisableSshPasswordAuthentication>
</LinuxProvisioningConfigurationSet></ProvisioningSection>
<PlatformSettingsSection ${azure}><PlatformSettings/></PlatformSettingsSection>
</Environment>`;
  }

  schedule(EventType: "Reboot" | "Terminate", noticeSeconds: number): void {
    const NotBefore = new Date(Date.now() + noticeSeconds * 1000).toUTCString();
    const subject = { EventType, ResourceType: "VirtualMachine", Resources: [this.args.name] };
    this.event = { EventId: randomUUID().toUpperCase(), EventStatus: "Scheduled", NotBefore, ...subject };
    this.incarnation++;
  }

  finishEvent(): void {
    this.event = undefined;
    this.incarnation++;
  }

  wireServer({ method, url, body }: GuestRequest): Response {
    switch (`${method} ${url.pathname}${url.search}`) {
      case "GET /machine/?comp=goalstate":
        return `<GoalState><Incarnation>1</Incarnation><Container><ContainerId>${this.vmId}</ContainerId><RoleInstanceList>
<RoleInstance><InstanceId>${this.args.name}</InstanceId></RoleInstance></RoleInstanceList></Container></GoalState>`;
      case "POST /machine?comp=health":
        this.reports.push(/<State>Ready</.test(body) ? "Ready" : body);
        return "";
      // These two are not Azure's. They serve ../image/run-extension.
      case "GET /extension":
        return this.args.script;
      case "POST /extension":
        this.extensionExitCode = Number(body);
        return "";
      default:
        return undefined;
    }
  }

  metadataService({ method, url, headers, body }: GuestRequest): Response {
    const query = url.searchParams;
    if (headers.metadata !== "true" || !query.has("api-version")) return undefined;
    const [, , category, ...path] = url.pathname.replace(/\/$/, "").split("/");
    if (category === "identity") return this.token(query);
    if (category === "scheduledevents") return method === "POST" ? this.approve(body) : this.events();
    if (category !== "instance") return undefined;
    const value: Response = path.reduce((node, key) => Object(node)[key], this.description());
    // A single value is available only as text.
    return (typeof value === "string") === (query.get("format") === "text") ? value : undefined;
  }

  private token(query: URLSearchParams): Response {
    const { identity } = this.args;
    if (!identity || query.get("client_id") !== identity) return undefined;
    const expires_on = String(Math.floor(Date.now() / 1000) + 86_400);
    return { access_token: accessTokenOf(identity), expires_on, resource: query.get("resource"), token_type: "Bearer" };
  }

  private events(): Response {
    return { DocumentIncarnation: this.incarnation, Events: this.event ? [this.event] : [] };
  }

  private approve(body: string): Response {
    if (!this.event || JSON.parse(body).StartRequests[0].EventId !== this.event.EventId) return undefined;
    this.event = { ...this.event, EventStatus: "Started", NotBefore: "" };
    this.incarnation++;
    return "";
  }

  private description(): object {
    const { name, address, hardwareAddress, zone, osProfile, osDisk } = this.args;
    const { computerName, adminUsername, linuxConfiguration } = osProfile;
    const [set, id] = name.split("_");
    const path = id ? `virtualMachineScaleSets/${set}/virtualMachines/${id}` : `virtualMachines/${name}`;
    const [, , subscriptionId, , resourceGroupName] = group.split("/");
    const macAddress = hardwareAddress.replaceAll(":", "");
    return {
      compute: {
        ...{ name, zone, vmId: this.vmId, location: "westeurope", subscriptionId, resourceGroupName },
        resourceId: `${group}/providers/Microsoft.Compute/${path}`,
        osProfile: { computerName, adminUsername, disablePasswordAuthentication: "true" },
        publicKeys: linuxConfiguration.ssh.publicKeys,
        storageProfile: { osDisk },
      },
      network: { interface: [{ macAddress, ipv4: { ipAddress: [{ privateIpAddress: address }] } }] },
    };
  }
}
