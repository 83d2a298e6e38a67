import type { ConfigPart } from "../machine/config";

/** Mirrors and a proxy, for a network without internet access. */
export interface Mirrors {
  /** URL of a mirror of Docker's public registry. */
  registryMirror?: string;
  /** URL of a mirror of the Debian archive. */
  aptMirror?: string;
  /** URL of an HTTP proxy. */
  httpProxy?: string;
  /** Networks and domains that bypass the proxy, in addition to localhost and the cloud's own services. */
  noProxy?: readonly string[];
}

/** Localhost, and the addresses of the clouds' metadata, DNS and agent services. */
const neverProxied = ["localhost", "127.0.0.1", "169.254.169.254", "168.63.129.16"];

/** The proxy environment variables; empty without a proxy. */
export function proxyVariables({ httpProxy, noProxy = [] }: Mirrors): Record<string, string> {
  if (!httpProxy) return {};
  return { HTTP_PROXY: httpProxy, HTTPS_PROXY: httpProxy, NO_PROXY: [...neverProxied, ...noProxy].join(",") };
}

/** cloud-init's `apt` section; empty if neither a mirror nor a proxy is set. */
export function aptConfig({ aptMirror, httpProxy }: Mirrors): { apt?: object } {
  if (!aptMirror && !httpProxy) return {};
  const forAllArches = (uri: string) => [{ arches: ["default"], uri }];
  return {
    apt: {
      ...(aptMirror && {
        primary: forAllArches(aptMirror),
        security: forAllArches(`${aptMirror.replace(/\/$/, "")}-security`),
      }),
      ...(httpProxy && { http_proxy: httpProxy, https_proxy: httpProxy }),
    },
  };
}

/** apt's proxy, in the file that cloud-init writes it to. Without one, the file overrides what an earlier boot wrote. */
export function aptProxy({ httpProxy }: Mirrors): ConfigPart {
  const lines = httpProxy ? ["http", "https"].map((scheme) => `Acquire::${scheme}::Proxy "${httpProxy}";\n`) : [];
  return { name: "apt-proxy", files: [{ path: "/etc/apt/apt.conf.d/90cloud-init-aptproxy", content: lines.join("") }] };
}
