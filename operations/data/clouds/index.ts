import type { Environment } from "../../../stacks/environment";
import { azureDisks } from "./azure";
import type { CloudDisks } from "./disks";
import { dockerDisks } from "./docker";
import { serverDisks } from "./machines";
import { openStackDisks } from "./openstack";

export const disksByCloud: Record<Environment["cloud"], CloudDisks> = {
  docker: dockerDisks,
  machines: serverDisks,
  azure: azureDisks,
  openstack: openStackDisks,
};
