import type { LeadingMaster, MasterDetector } from "./master-detector";

/**
 * A detector for a master given as `host:port` or `http://host:port`. A standby master redirects to the leader.
 * @throws Error for any other format
 */
export function fixedMaster(text: string): MasterDetector {
  const leader = parseAddress(text);
  return {
    watch(listener) {
      const timer = setImmediate(() => listener(leader));
      return () => clearImmediate(timer);
    },
    close: async () => {},
  };
}

function parseAddress(text: string): LeadingMaster {
  const match = /^(?:https?:\/\/)?(?:master@)?([A-Za-z0-9._-]+):(\d{1,5})\/?$/.exec(text);
  const port = Number(match?.[2]);
  if (match?.[1] === undefined || !(port >= 1 && port <= 65535)) {
    throw new Error("the master must be zk://host:port,host:port/path, file:///path, host:port or http://host:port");
  }
  return { address: { hostname: match[1], ip: match[1], port }, pid: `master@${match[1]}:${port}` };
}
