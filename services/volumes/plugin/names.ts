/** The driver's names: the one that definitions written for REX-Ray use, and our own. */
export const pluginNames = ["rexray", "drover"] as const;

export type PluginName = (typeof pluginNames)[number];

/**
 * Decides under which driver name a volume is visible. Docker asks all drivers for an unknown volume in random order,
 * keeps the first that has it, and then rejects the volume under any other driver. So only one name may have it: the
 * one that this slave's Docker created or mounted it with, or else `rexray`. Docker's volume names are case-sensitive,
 * so each spelling has its own owner.
 */
export class VolumeOwners {
  private readonly owners = new Map<string, PluginName>();

  /** Records that Docker has created or mounted the volume with this driver name. */
  claim(volume: string, plugin: PluginName): void {
    this.owners.set(volume, plugin);
  }

  isShown(volume: string, plugin: PluginName): boolean {
    return (this.owners.get(volume) ?? "rexray") === plugin;
  }

  /** The volume was removed. @param volume in lower case */
  forget(volume: string): void {
    for (const spelling of this.owners.keys()) if (spelling.toLowerCase() === volume) this.owners.delete(spelling);
  }
}
