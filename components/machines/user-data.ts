import * as pulumi from "@pulumi/pulumi";
import type { Environment } from "../../stacks/environment";
import { renderUserData, type UserDataArgs } from "../../templates/cloud-init/user-data";
import { mirrorsOf } from "../mirrors";

type Options = Pick<UserDataArgs, "engine" | "dataDisk" | "hostKeyTypes" | "parts">;

/** OpenStack and Azure take user data in this form. */
export const base64 = (text: string): string => Buffer.from(text).toString("base64");

/**
 * Renders the bootstrap of an environment's machines. Only a first boot reads it, so clouds ignore changes to it: whatever
 * can change is in the machine's configuration.
 */
export class UserData {
  /** The cluster's newest public SSH key, as a line of authorized_keys. */
  readonly sshPublicKey: pulumi.Output<string>;

  constructor(
    private readonly environment: Environment,
    private readonly authorizedKeys: pulumi.Output<string>,
  ) {
    this.sshPublicKey = authorizedKeys.apply((keys) => keys.split("\n")[0] ?? "");
  }

  /** The same user data, for machines that wait for a resource. Replacing that resource would replace them all. */
  after(resource: pulumi.Output<pulumi.CustomResource>): UserData {
    const urn = resource.apply(({ urn }) => urn);
    return new UserData(
      this.environment,
      pulumi.all([this.authorizedKeys, urn]).apply(([keys]) => keys),
    );
  }

  of(hostname: string, options: Options = {}): pulumi.Output<string> {
    const mirrors = mirrorsOf(this.environment);
    return this.authorizedKeys.apply((sshPublicKey) => renderUserData({ hostname, sshPublicKey, mirrors, ...options }));
  }
}
