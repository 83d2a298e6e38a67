/** Records when each problem was first seen, for problems whose start no service records. */
export class FirstSeen {
  private readonly times = new Map<string, string>();

  /** The start in ISO 8601. Undefined when not failing, which also resets it. */
  since(key: string, isFailing: boolean): string | undefined {
    if (!isFailing) this.times.delete(key);
    else if (!this.times.has(key)) this.times.set(key, new Date().toISOString());
    return this.times.get(key);
  }
}
