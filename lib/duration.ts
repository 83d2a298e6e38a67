const units = [
  ["day", 86_400],
  ["h", 3_600],
  ["min", 60],
  ["s", 1],
] as const;

/** A duration in its largest unit: "40 s", "5 min", "1 day". */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [name, size] = units.find(([, unit]) => seconds >= unit) ?? ["s", 1];
  const count = Math.floor(seconds / size);
  return `${count} ${name}${name === "day" && count !== 1 ? "s" : ""}`;
}
