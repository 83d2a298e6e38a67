import { type DataFormat, supportedVersion } from "@drover/lib/zookeeper/format-version";
import { format as chronosFormat } from "../../services/chronos/state/store";
import { dataFormat as marathonFormat } from "../../services/marathon/state/store";

/** The nodes that hold a format version. */
const formats = new Map<string, DataFormat>([
  ["/marathon/state", marathonFormat],
  ["/chronos/state/state", chronosFormat],
]);

/**
 * Checks that Marathon and Chronos can read saved nodes, whose data is in Base64.
 * @throws UnsupportedFormatError if a newer release wrote them
 */
export function assertReadable(nodes: readonly { path: string; data: string }[]): void {
  for (const { path, data } of nodes) {
    const format = formats.get(path);
    if (format) supportedVersion(Buffer.from(data, "base64"), path, format);
  }
}
