import * as compute from "@azure/arm-compute";
import { ArmApi, type Exchange, noCredential, operationsOf } from "@drover/lib/test/azure/arm-api";
import type { MockAzure } from "./mock-azure";

/** The parts of Resource Manager's API that the volume driver uses. */
export async function driverApi(): Promise<ArmApi> {
  const client = new compute.ComputeManagementClient(noCredential, "s");
  return new ArmApi(await operationsOf(client, "disks", "snapshots", "virtualMachines", "virtualMachineScaleSetVMs"), {
    "CreationData.createOption": compute.KnownDiskCreateOption,
    "DataDisk.createOption": compute.KnownDiskCreateOptionTypes,
    "DataDisksToAttach.deleteOption": compute.KnownDiskDeleteOptionTypes,
    "DataDisksToDetach.detachOption": compute.KnownDiskDetachOptionTypes,
    "Disk.properties.diskState": compute.KnownDiskState,
    "DiskSku.name": compute.KnownDiskStorageAccountTypes,
  });
}

/** The mock's completed exchanges, except those of the metadata service, which has no published model. */
export function exchangesOf({ http }: MockAzure): Exchange[] {
  return http.requests.flatMap(({ method, path, search, body, response }) =>
    response && !path.startsWith("/metadata/") ? [{ method, url: path + search, body, response }] : [],
  );
}
