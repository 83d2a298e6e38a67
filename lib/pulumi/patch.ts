/** The version of @pulumi/pulumi whose internals the patches were written for. */
export const testedSdk = "3.200.0";

/** Replaces a function. @throws Error when it does not exist, so that a patch never silently does nothing */
export function replace(owner: object, name: string, replacement: (...args: never[]) => unknown): void {
  if (typeof Reflect.get(owner, name) !== "function" || !Reflect.set(owner, name, replacement)) {
    throw new Error(`cannot patch ${name}. Remove quick-start from the nodeargs in Pulumi.yaml.`);
  }
}
