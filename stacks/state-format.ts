/** The version of the Pulumi state's layout. A release must not update a state with a higher one. */
export const stateFormat = 4;

/**
 * Release 0.2.0 would replace every machine of a newer state, and then fail. It knows no format versions, but before it
 * changes anything it rejects a state that records another name for the cluster, and prints that name.
 */
const olderReleaseNotice = " (updated by a Drover newer than 0.2.0; going back is not possible)";

/** The cluster's name as its identity records it. */
export const recordedClusterName = (environment: string): string => `drover-${environment}${olderReleaseNotice}`;

/** The plain name, from the record of any release. */
export const clusterNameIn = (recorded: string): string => recorded.replace(olderReleaseNotice, "");
