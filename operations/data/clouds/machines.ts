import type { CloudDisks } from "./disks";

const server = "drover:index:OwnMachine";

/** An existing server erases its data when it leaves the cluster. */
export const serverDisks: CloudDisks = {
  planned: ({ core }) => core.map(({ hostname }) => ({ type: server, name: hostname, fixed: {} })),
  contentOf: ({ type, inputs }, host, core) =>
    type === server && core.has(host) && !inputs?.keepsData ? { host } : undefined,
};
