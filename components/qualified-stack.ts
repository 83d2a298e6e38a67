import * as pulumi from "@pulumi/pulumi";

/** Self-managed backends call every organization "organization", and their older layout rejects qualified names. */
export function qualifiedStack(): string {
  const stack = pulumi.getStack();
  try {
    const organization = pulumi.getOrganization();
    return organization === "organization" ? stack : `${organization}/${pulumi.getProject()}/${stack}`;
  } catch {
    // An older language host passes no organization.
    return stack;
  }
}
