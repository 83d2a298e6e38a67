import { loadBalancerPolicy } from "../haproxy/settings";

export interface KeepalivedOptions {
  /** This machine's address. */
  address: string;
  peers: readonly string[];
  /** The virtual IP address. */
  virtualAddress: string;
  /** 1 to 254. The healthy machine with the highest priority holds the address. */
  priority: number;
  /** The network interface for the virtual address. */
  interface: string;
}

/** The VRRP router id. It is fixed because each network has only one cluster. */
const routerId = 51;

/** The priority penalty for an unhealthy ingress proxy. It exceeds any difference between priorities. */
const unhealthyWeight = -100;

/** Succeeds if the machine's ingress proxy is serving. Needs only bash. */
export function renderCheckScript(address: string): string {
  return `#!/bin/bash
exec 3<>/dev/tcp/${address}/${loadBalancerPolicy.ports.http} || exit 1
printf 'GET ${loadBalancerPolicy.probePath} HTTP/1.0\\r\\nHost: ${address}\\r\\n\\r\\n' >&3
timeout 2 head -n 1 <&3 | grep -q ' 200'
`;
}

/** keepalived.conf. It uses unicast VRRP, which clouds allow, and the first check counts immediately. */
export function renderKeepalivedConf(options: KeepalivedOptions, checkScript: string): string {
  return `global_defs {
  enable_script_security
  script_user root
}
vrrp_script front_proxy {
  script "${checkScript}"
  interval ${loadBalancerPolicy.probeSeconds.local}
  timeout 3
  fall ${loadBalancerPolicy.failures}
  rise 2
  weight ${unhealthyWeight}
}
vrrp_instance front_door {
  state BACKUP
  interface ${options.interface}
  virtual_router_id ${routerId}
  priority ${options.priority}
  advert_int 1
  unicast_src_ip ${options.address}
  unicast_peer {
${options.peers.map((peer) => `    ${peer}\n`).join("")}  }
  virtual_ipaddress {
    ${options.virtualAddress}/32
  }
  track_script {
    front_proxy
  }
}
`;
}
