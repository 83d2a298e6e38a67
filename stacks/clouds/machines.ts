import * as z from "zod";
import { formatAddress, parseAddress, type Subnet } from "../addresses";
import { invalidSetting } from "../invalid-setting";
import { label, plainWord } from "../patterns";
import type { CloudFacts } from "./cloud";

/** How existing servers are reached. */
export const ownMachines = z.strictObject({
  /** IPv4 address of each machine, by name: the keys of `core`, and `slave-000` onwards. */
  addresses: z.record(label, z.ipv4("an IPv4 address")),
  /** Account for set-up: root, or a user with passwordless sudo. */
  user: plainWord
    .refine((name) => name !== "drover", "another account, because set-up creates that one")
    .default("root"),
  /** File with that user's private key, without a passphrase. */
  key: z.string().min(1, "a file's path").default("~/.ssh/id_ed25519"),
});

export type OwnMachinesSettings = z.infer<typeof ownMachines>;

/** Existing servers, physical or virtual. */
export function ownMachinesFacts(settings?: OwnMachinesSettings): CloudFacts {
  return {
    previewsFirst: true,
    machineType: "drover:index:OwnMachine",
    slaveOffers: {},
    addresses: settings?.addresses ?? {},
    bootLog: (_stack, hostname) =>
      `ssh ${settings?.user}@${settings?.addresses[hostname]} sudo journalctl --unit drover-boot`,
    volumes: {
      backend: "none",
      options: [],
      defaultType: () => undefined,
      problem: () => ({
        key: "sizeGb",
        allowed: "removed together with the volume; existing servers have no block storage",
      }),
    },
  };
}

/** Reports each machine whose address is missing, outside the subnet, or already used. */
export function addressProblems(
  addresses: Readonly<Record<string, string>>,
  hostnames: readonly string[],
  subnet: Subnet,
): string[] {
  const size = 2 ** (32 - subnet.prefix);
  const isInside = (address: string) => {
    const place = (parseAddress(address) ?? 0) - subnet.base;
    return place >= 0 && place < size;
  };
  const seen = new Map<string, string>();
  return hostnames.flatMap((hostname) => {
    const address = addresses[hostname];
    const wrong = (advice: string) => [invalidSetting(`ownMachines.addresses.${hostname}`, address, advice)];
    if (address === undefined) return wrong("it must be the address at which the other machines reach it");
    if (!isInside(address)) {
      const last = formatAddress(subnet.base + size - 1);
      return wrong(`it must be in drover:network.subnet, ${subnet.cidr}, which ends at ${last}`);
    }
    const other = seen.get(address);
    seen.set(address, hostname);
    return other === undefined ? [] : wrong(`it must be unique, but ${other} has it too`);
  });
}
