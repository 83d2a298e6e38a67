import { expect, it } from "vitest";
import { npm, pulumi, succeeded } from "../cluster/support/cli";
import { stack } from "./support/cluster";
import { underFault } from "./support/under-fault";

it("a refresh detects a manually removed container and a changed limit, and `up` repairs both", () =>
  underFault({
    async inject(cluster) {
      const limit = () => cluster.on("ops110", "docker inspect -f '{{.HostConfig.Memory}}' console");
      const before = await limit();
      await cluster.on("ops110", "docker rm -f mesos-dns; docker update -m 777m --memory-swap 2g console");
      const { output } = await succeeded(pulumi(["refresh", "--yes", "--skip-preview", "-s", stack]));
      expect(output).toMatch(/mesos-dns-ops110 deleted/);
      expect(output).toMatch(/console-ops110 updated/);
      await succeeded(npm("up", [stack]));
      expect(await cluster.on("ops110", "docker ps --format '{{.Names}}'")).toContain("mesos-dns");
      expect(await limit()).toBe(before);
    },
  }));
