import * as pulumi from "@pulumi/pulumi";
import type { CheckDataArgs, CheckDataResult } from "../plugins/drover/server/check-data";
import type { Environment } from "../stacks/environment";
import type { DeclaredApps } from "./apps/declared-apps";
import { dataPlan } from "./data-plan";
import { qualifiedStack } from "./qualified-stack";

/**
 * Asks the provider whether the update deletes data that the user has not named, and fails the program if so.
 * @returns options that hold back a top-level component, and with it all its children, until the answer has come
 */
export function protectData(environment: Environment, apps: DeclaredApps): pulumi.ComponentResourceOptions {
  const { deleteData, confirmRemoval } = environment.policy;
  const args: CheckDataArgs = {
    stack: environment.name,
    qualifiedStack: qualifiedStack(),
    plan: dataPlan(environment, apps),
    permission: { deleteData, confirmRemoval },
  };
  const checked = pulumi.runtime.invoke("drover:index:checkData", args).then(({ refusal }: CheckDataResult) => {
    if (refusal) throw new pulumi.RunError(refusal);
    return [];
  });
  return { dependsOn: checked };
}
