import { secretFiles } from "../../../templates/machine/config";
import { azure, openStack, resource, userData } from "../stacks";
import { type Broken, password, scaleSet, slave, withInputs, withResource } from "./break";

const grant = (inputs: Record<string, string>) =>
  withResource(
    withInputs(azure(), "ops100", { resourceGroupName: "Prod" }),
    resource("azure-native:authorization:RoleAssignment", "grant", inputs),
  );

const withoutRules =
  "least-roles: the credential volumes has all of its creator's rights: give it accessRules, or set drover:policy.credentialWithoutRules to true if the cloud rejects them";

/** Cloud permissions, and secrets that the cloud can read. */
export const brokenRights: Broken[] = [
  ...["/subscriptions/s", "/subscriptions/s/resourceGroups/prod"].map(
    (scope): Broken => [
      `a role for ${scope}`,
      grant({ scope }),
      [
        `least-roles: grant applies to ${scope}, which includes the core machines and their disks: limit it to the slaves' resource group`,
      ],
    ],
  ),
  [
    "slaves that are contributors to their own group",
    grant({
      scope: "/subscriptions/s/resourceGroups/prod-slaves",
      roleDefinitionId: "/providers/Microsoft.Authorization/roleDefinitions/b24988ac-6180-42a0-ab88-20f7382dd24c",
    }),
    ["least-roles: grant assigns an administrative role: assign a role that lists its actions"],
  ],
  [
    "a role with all actions of a kind",
    withResource(
      azure(),
      resource("azure-native:authorization:RoleDefinition", "volumes", {
        permissions: [{ actions: ["Microsoft.Compute/disks/read", "Microsoft.Compute/*"] }],
      }),
    ),
    ["least-roles: the role volumes allows Microsoft.Compute/*: list only the actions that volumes need"],
  ],
  [
    "a credential without limits",
    withResource(
      openStack(),
      resource("openstack:identity/applicationCredential:ApplicationCredential", "volumes", { unrestricted: true }),
    ),
    ["least-roles: the credential volumes can create more credentials: remove unrestricted", withoutRules],
  ],
  [
    "a credential whose rules the environment leaves out",
    withResource(
      openStack({ openstack: { ...openStack().environment.openstack, accessRules: false } }),
      resource("openstack:identity/applicationCredential:ApplicationCredential", "volumes", {}),
    ),
    [withoutRules],
  ],
  [
    "a machine's secret file in user data, too",
    withResource(
      slave(userData({ note: password })),
      resource("drover:index:PoolConfig", "secrets", {
        parts: [{ files: secretFiles({ "/etc/drover/a": `${password}\n` }) }],
      }),
    ),
    [
      "user-data-secrets: the user data of slave-001 holds /etc/drover/a of secrets: put it in the machine's configuration (components/machines/parts.ts)",
    ],
  ],
  [
    "a script that every reader of the scale set sees",
    scaleSet({ extensionProfile: { extensions: [{ name: "secrets", settings: { script: "ZWNobw==" } }] } }),
    [
      "user-data-secrets: the cloud shows the script secrets of pool-slave to anyone with read access: put it in protected settings",
    ],
  ],
];
