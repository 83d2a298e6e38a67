/** The ports of the cluster's services. */

export const zooKeeperPort = 2181;
export const mesosMasterPort = 5050;
export const mesosAgentPort = 5051;
export const marathonPort = 8080;
export const chronosPort = 4400;
export const mesosDnsPort = 8053;
export const configServerPort = 8090;
export const edgePort = 8091;
export const consolePort = 8092;
/** The volume driver's report API, on slaves. */
export const volumesPort = 8093;
