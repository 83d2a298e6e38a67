/**
 * Placeholders for values that only a machine knows, because all members of a scale set share one configuration.
 * templates/machine/configure.sh replaces them.
 */
export const placeholders = { hostname: "@HOSTNAME@", address: "@ADDRESS@", zone: "@ZONE@", interface: "@INTERFACE@" };

/** Prints the machine's zone. It queries Azure's metadata service: no other supported cloud has scale sets. */
export const zoneCommand = `python3 -c 'import urllib.request as r
q = r.Request("http://169.254.169.254/metadata/instance/compute/zone?api-version=2021-02-01&format=text", headers={"Metadata": "true"})
print(r.build_opener(r.ProxyHandler({})).open(q, timeout=5).read().decode() or "none")'`;
