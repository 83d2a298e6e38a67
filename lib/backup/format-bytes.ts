const units = ["kB", "MB", "GB", "TB"];

/** "512 bytes", "1.5 MB". Units are powers of 1,024. */
export function formatBytes(bytes: number): string {
  const power = Math.min(units.length, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return power === 0 ? `${bytes} bytes` : `${(bytes / 1024 ** power).toFixed(1)} ${units[power - 1]}`;
}
