const versionPattern = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

export function isVersion(text: string): boolean {
  return versionPattern.test(text);
}

/** Issues versions, which are timestamps. Each is at least a millisecond after the previous one. */
export class VersionClock {
  private last = 0;

  constructor(private readonly now: () => number = Date.now) {}

  /** Ensures that later versions are newer than this one. */
  observe(version: string): void {
    this.last = Math.max(this.last, Date.parse(version));
  }

  next(): string {
    this.last = Math.max(this.now(), this.last + 1);
    return new Date(this.last).toISOString();
  }
}
