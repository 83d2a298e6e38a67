import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { environmentIn } from "../../cli/config/environment";
import { checkOpenStack } from "../../cli/init/openstack/check";
import { findOpenStackCredentials } from "../../cli/init/openstack/credentials";
import { account, asOperator } from "./support/control-plane";

const environment = environmentIn("openstack", readFileSync("stacks/Pulumi.openstack.yaml", "utf8"));

async function missing(): Promise<string[]> {
  const findings = await checkOpenStack(environment, findOpenStackCredentials(undefined, account));
  return findings.filter(({ ok }) => !ok).map(({ what, text }) => `${what}: ${text}`);
}

it("reports a small project's missing quotas and role, and passes once they are granted", async () => {
  await asOperator("cloud.set_network_quotas('drover', port=9, security_group_rule=12)");
  expect(await missing()).toEqual([
    expect.stringMatching(/^cores: 37 needed, 20 of 20 free: .* quota set --cores 37 /),
    expect.stringMatching(/^memory in MB: 74240 needed, 51200 of 51200 free: /),
    expect.stringMatching(/^ports: 10 needed, 9 of 9 free: /),
    expect.stringMatching(/^security group rules: 13 needed, \d+ of 12 free: /),
    expect.stringMatching(/^load balancer: the account cannot create one: .* role add .* load-balancer_member/),
  ]);
  await asOperator(`
cloud.set_compute_quotas('drover', cores=50, ram=-1)
cloud.set_network_quotas('drover', port=50, security_group_rule=100)
identity = cloud.identity
identity.assign_project_role_to_user(
    identity.find_project('drover'), identity.find_user('me'), identity.find_role('load-balancer_member'))`);
  expect(await missing()).toEqual([]);
});

it("reports names left by an earlier cluster, with the commands that delete them", async () => {
  const credentials = findOpenStackCredentials(undefined, account);
  const asMe =
    "import openstack; me = openstack.connect(auth_url=cloud.auth['auth_url'], username='me', password='secret', project_name='drover', user_domain_name='Default', project_domain_name='Default', region_name='RegionOne')";
  await asOperator(`${asMe}
me.create_keypair('drover-openstack-key')`);
  const findings = await checkOpenStack(environment, credentials);
  expect(findings.find(({ what }) => what === "names")).toEqual({
    what: "names",
    ok: false,
    text: "left by an earlier openstack; run: openstack keypair delete drover-openstack-key",
  });
});
