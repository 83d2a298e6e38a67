import * as pulumi from "@pulumi/pulumi";
import { fromConfig } from "../../../components";
import { declareCluster } from "../../../components/declaration";

const { dependsOn } = declareCluster(`drover-${pulumi.getStack()}`, fromConfig(), {}).opts;

class Probe extends pulumi.CustomResource {
  constructor(name: string) {
    super("drover:index:Probe", name, {}, { dependsOn, deleteBeforeReplace: true });
  }
}

new Probe("data");
new Probe("other");
