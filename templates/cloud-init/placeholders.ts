/**
 * Placeholders for values that are known only at boot, because all members of a scale set share one user data. The boot
 * script replaces them.
 */
export const placeholders = { hostname: "@HOSTNAME@", address: "@ADDRESS@", zone: "@ZONE@", interface: "@INTERFACE@" };

const all = Object.values(placeholders);

/** The paths of the files that contain a placeholder. */
export function filesWithPlaceholders(files: readonly { path: string; content: string }[]): string[] {
  return files
    .filter(({ content }) => all.some((placeholder) => content.includes(placeholder)))
    .map(({ path }) => path);
}

/** Queries Azure's metadata service. Azure is the only supported cloud with scale sets. */
const zoneProgram = `import urllib.request as r
q = r.Request("http://169.254.169.254/metadata/instance/compute/zone?api-version=2021-02-01&format=text", headers={"Metadata": "true"})
print(r.build_opener(r.ProxyHandler({})).open(q, timeout=5).read().decode() or "none")`;

/**
 * Shell lines that replace the placeholders. The address is the one that other machines in the cluster see.
 * @param files paths from {@link filesWithPlaceholders}
 * @param neighbour any address in the cluster; the machine's own works too, although its route uses `lo`
 */
export function renderPlaceholderLines(files: readonly string[], neighbour: string): string {
  if (files.length === 0) return "";
  const paths = files.join(" ");
  return `route=$(ip -4 -o route get ${neighbour})
address=$(echo "$route" | sed 's/.* src \\([0-9.]*\\).*/\\1/')
interface=$(ip -4 -o address show to "$address" | awk '{ print $2; exit }')
zone=
if grep -q ${placeholders.zone} ${paths}; then zone=$(python3 -c '${zoneProgram}'); fi
sed -i "s/${placeholders.hostname}/$(hostname)/g; s/${placeholders.address}/$address/g; s/${placeholders.zone}/$zone/g; s/${placeholders.interface}/$interface/g" ${paths}
`;
}
