// The cluster has the lower half of the guests' network, and the mocks of Azure's services have the upper half.

export const clusterSubnet = "10.79.77.0/25";

export const addresses = {
  /** The wire server, the resolver and the source of health probes. */
  platform: "10.79.77.200",
  metadata: "10.79.77.201",
  /** The registry and Resource Manager, over HTTPS. */
  services: "10.79.77.202",
};

/** Patterns of the real addresses, which no machine of a test may contact. */
export const realAddresses = { platform: String.raw`168\.63\.129\.16`, metadata: String.raw`169\.254\.169\.254` };

export const anyRealAddress = Object.values(realAddresses).join("|");
