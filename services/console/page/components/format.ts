const number = new Intl.NumberFormat("en", { maximumFractionDigits: 2 });

/** "1 failure", "2 failures" */
export function count(amount: number, noun: string): string {
  return `${number.format(amount)} ${noun}${amount === 1 ? "" : "s"}`;
}

/** "512 MB", "1.5 GB" */
export function formatMb(mb: number): string {
  return mb < 1024 ? `${number.format(mb)} MB` : `${number.format(mb / 1024)} GB`;
}

/** "512 B", "1.5 KB", "20 MB" */
export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`;
  return bytes < 1024 ** 2 ? `${number.format(bytes / 1024)} KB` : formatMb(bytes / 1024 ** 2);
}

/** "0.5 CPUs, 512 MB" */
export function formatResources(cpus: number, memMb: number): string {
  return `${count(cpus, "CPU")}, ${formatMb(memMb)}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
