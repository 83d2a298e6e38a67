import * as pulumi from "@pulumi/pulumi";

class Probe extends pulumi.CustomResource {
  constructor(name: string) {
    super("drover:index:Probe", name, {}, { deleteBeforeReplace: true });
  }
}

new Probe("data");
new Probe("other");
