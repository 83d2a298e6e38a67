import { parse } from "yaml";

/** Pulumi cannot find a plugin inside an npm package, so Pulumi.yaml needs these lines. */
export const providerLines = `plugins:
  providers:
    - name: drover
      path: .drover/provider
`;

/** Whether the text of a Pulumi.yaml says where Drover's provider is. */
export function hasProviderPath(text: string): boolean {
  const project = parse(text) as { plugins?: { providers?: { name?: string }[] } } | null;
  return project?.plugins?.providers?.some(({ name }) => name === "drover") ?? false;
}
