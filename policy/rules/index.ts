import type { Rule } from "../rule";
import { alerts } from "./alerts";
import { backups } from "./backups";
import { budget } from "./budget";
import { plaintextSecrets } from "./clear-secrets";
import { encryptedDisks, leastRoles } from "./cloud-security";
import { confined, containerLimits, containerLogs, containerRestart, dockerSocket, privileged } from "./containers";
import { coreQuorum } from "./core-quorum";
import { coreZones } from "./core-zones";
import { names } from "./names";
import { openPorts } from "./open-ports";
import { passwordLogin } from "./password-login";
import { pinnedImages } from "./pinned-images";
import { protectedData } from "./protected-data";
import { publicAddresses, slaveAddresses } from "./public-addresses";
import { removals } from "./removals";
import { replacedData } from "./replaced-data";
import { slaveCount } from "./slave-count";
import { tags } from "./tags";
import { userDataSecrets } from "./user-data-secrets";

/** Every rule of the pack. */
export const rules: readonly Rule[] = [
  coreQuorum,
  coreZones,
  openPorts,
  publicAddresses,
  slaveAddresses,
  passwordLogin,
  encryptedDisks,
  containerLimits,
  containerRestart,
  containerLogs,
  dockerSocket,
  privileged,
  confined,
  pinnedImages,
  plaintextSecrets,
  userDataSecrets,
  leastRoles,
  protectedData,
  tags,
  names,
  slaveCount,
  removals,
  replacedData,
  budget,
  backups,
  alerts,
];
