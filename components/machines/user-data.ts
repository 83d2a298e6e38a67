import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import type { Identity } from "../../plugins/drover/sdk/resources";
import type { Environment, PlannedCore, PlannedSlave } from "../../stacks/environment";
import { awaitSecrets } from "../../templates/cloud-init/secret-files";
import { renderUserData } from "../../templates/cloud-init/user-data";
import { glusterServer } from "../../templates/storage/glusterd";
import { imageOf } from "../images";
import type { LocalSetUp } from "../local-setup";
import { joinParts, type MachineParts } from "./parts";
import type { MachineSecrets } from "./secrets";
import { common, slaveUserData } from "./slave";
import { wallsOf } from "./walls";

const nothing: pulumi.Output<MachineParts> = pulumi.output({});

/** Whom a machine trusts. */
type Trust = Pick<Identity, "authorizedKeys" | "authorities">;

const nobody: Trust = { authorizedKeys: pulumi.output(""), authorities: pulumi.output("") };

/** Makes what the machines of an environment are started with. Clouds add their own parts. */
export class UserData {
  /** Public half of the cluster's newest SSH key, in authorized_keys form. */
  readonly sshPublicKey: pulumi.Output<string>;

  /** @param local has the images' references as machines get them */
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
   * A digest of all in a machine's user data that it has to be made again for. Whom it trusts is left out: a running machine
   * is told that (`components/rotation.ts`).
   */
  recipe(planned: PlannedCore | PlannedSlave, added = nothing): pulumi.Output<string> {
    const text = planned.role === "core" ? this.core(planned, added, nobody) : this.slave(planned, added, nobody);
    return text.apply((all) => createHash("sha256").update(all).digest("hex").slice(0, 12));
  }

  /** The machine that SSH jumps through runs no containers. */
  bastion(hostname: string, parts?: MachineParts): pulumi.Output<string> {
    const { environment } = this;
    return this.trust.authorizedKeys.apply((key) =>
      renderUserData({ ...common(environment, key), ...parts, hostname, engine: false }),
    );
  }

  core({ hostname, id }: PlannedCore, added = nothing, trust = this.trust): pulumi.Output<string> {
    // It names none of the machines after it, which come and go while this one runs.
    const environment = { ...this.environment, core: this.environment.core.filter((other) => other.id <= id) };
    return pulumi.all([trust.authorizedKeys, added]).apply(([key, parts]) => {
      const storage = environment.sharedVolume.enabled ? glusterServer(environment.sharedVolume.tls) : undefined;
      return renderUserData({
        ...common(environment, key),
        hostname,
        ...joinParts(wallsOf("core", environment), parts, storage, { files: awaitSecrets(this.secrets.core) }),
      });
    });
  }

  /** The same user data, for slaves that wait for a resource. Replacing that resource would replace all slaves. */
  after(resource: pulumi.Output<pulumi.CustomResource>): UserData {
    const urn = resource.apply(({ urn }) => urn);
    return new UserData(this.environment, this.local, this.secrets, this.trust, urn);
  }

  slave(slave: PlannedSlave, added = nothing, trust = this.trust): pulumi.Output<string> {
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
