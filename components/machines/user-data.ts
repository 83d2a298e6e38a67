import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment, PlannedCore, PlannedSlave } from "../../stacks/environment";
import { awaitSecrets } from "../../templates/cloud-init/secret-files";
import { renderUserData } from "../../templates/cloud-init/user-data";
import { glusterServer } from "../../templates/storage/glusterd";
import { imageOf } from "../images";
import type { LocalSetUp } from "../local-setup";
import { firewallParts } from "./firewall";
import { joinParts, type MachineParts } from "./parts";
import type { MachineSecrets } from "./secrets";
import { commonUserData, slaveUserData } from "./slave";

const noParts: pulumi.Output<MachineParts> = pulumi.output({});

/** The SSH keys and CA certificates that a machine trusts. */
type Trust = Pick<Identity, "authorizedKeys" | "authorities">;

const noTrust: Trust = { authorizedKeys: pulumi.output(""), authorities: pulumi.output("") };

/** Renders the user data of an environment's machines. Clouds add their own parts. */
export class UserData {
  /** The cluster's newest public SSH key, as a line of authorized_keys. */
  readonly sshPublicKey: pulumi.Output<string>;

  /** @param local has the image references that machines use */
  constructor(
    private readonly environment: Environment,
    private readonly local: LocalSetUp,
    readonly secrets: MachineSecrets,
    private readonly trust: Trust,
    private readonly beforeSlaves = pulumi.output(""),
  ) {
    this.sshPublicKey = trust.authorizedKeys.apply((keys) => keys.split("\n")[0] ?? "");
  }

  /**
   * The user-data hash, whose change replaces the machine. It omits trusted keys and CAs, which components/rotation.ts
   * updates in place.
   */
  hash(planned: PlannedCore | PlannedSlave, added = noParts): pulumi.Output<string> {
    const text = planned.role === "core" ? this.core(planned, added, noTrust) : this.slave(planned, added, noTrust);
    return text.apply((all) => createHash("sha256").update(all).digest("hex").slice(0, 12));
  }

  /** The bastion runs no containers. */
  bastion(hostname: string, parts?: MachineParts): pulumi.Output<string> {
    const { environment } = this;
    return this.trust.authorizedKeys.apply((key) =>
      renderUserData({ ...commonUserData(environment, key), ...parts, hostname, engine: false }),
    );
  }

  core({ hostname, id }: PlannedCore, added = noParts, trust = this.trust): pulumi.Output<string> {
    // Omit core machines with higher ids, so that resizing the core does not replace this one.
    const environment = { ...this.environment, core: this.environment.core.filter((other) => other.id <= id) };
    return pulumi.all([trust.authorizedKeys, added]).apply(([key, parts]) => {
      const storage = environment.sharedVolume.enabled ? glusterServer(environment.sharedVolume.tls) : undefined;
      return renderUserData({
        ...commonUserData(environment, key),
        hostname,
        ...joinParts(firewallParts("core", environment), parts, storage, { files: awaitSecrets(this.secrets.core) }),
      });
    });
  }

  /** The same user data, for slaves that wait for a resource. Replacing that resource would replace all slaves. */
  after(resource: pulumi.Output<pulumi.CustomResource>): UserData {
    const urn = resource.apply(({ urn }) => urn);
    return new UserData(this.environment, this.local, this.secrets, this.trust, urn);
  }

  slave(slave: PlannedSlave, added = noParts, trust = this.trust): pulumi.Output<string> {
    const { environment, local } = this;
    return pulumi
      .all([trust.authorizedKeys, trust.authorities, added, this.beforeSlaves])
      .apply(([sshPublicKey, authority, parts]) =>
        slaveUserData(slave, {
          environment,
          sshPublicKey,
          authority,
          imageOf: (name) => imageOf(name, environment, local),
          parts: joinParts(parts, { files: awaitSecrets(this.secrets.slave) }),
        }),
      );
  }
}
