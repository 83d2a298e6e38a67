import { onTestFinished } from "vitest";
import { readBuildRecord } from "../../../components/build-record";
import type { Machines } from "../../../plugins/drover/test/machines";
import { docker } from "./engine";
import { until } from "./until";

const bytes = 10 * 1024 * 1024;

/** Segmentation offload is off, because a virtual link lets an unsegmented packet pass whatever its MTU. */
const script = `ip link set eth0 gso_max_segs 1
cd /tmp
head -c ${bytes} /dev/urandom >file
openssl req -x509 -newkey ed25519 -nodes -subj /CN=test -keyout key.pem -out cert.pem
exec openssl s_server -quiet -WWW -accept 443 -key key.pem -cert cert.pem`;

export interface TlsServer {
  /** A shell command that downloads the file and prints its checksum. */
  download(timeoutSeconds: number): string;
  checksum: string;
}

/** Serves 10 MB of random data on the machines' network for one test, from a link with an MTU of 1500. */
export async function startTlsServer(machines: Machines): Promise<TlsServer> {
  const [name, address] = [machines.name(90), machines.address(90)];
  const network = await docker("inspect", "--format", "{{.HostConfig.NetworkMode}}", machines.name(0));
  onTestFinished(async () => void (await docker("rm", "--force", "--volumes", name)));
  await docker(
    ...["run", "--detach", "--name", name, "--label", "drover.test.machines=cluster", "--cap-add=NET_ADMIN"],
    ...["--network", network.trim(), "--ip", address, readBuildRecord().images.machine ?? "", "sh", "-ec", script],
  );
  const checksum = await until("the TLS server", 120, () =>
    machines.run(90, "ss -ltn | grep -q :443; sha256sum </tmp/file"),
  );
  const client = `openssl s_client -quiet -connect ${address}:443`;
  return {
    checksum,
    download: (seconds) => `echo 'GET /file HTTP/1.0' | timeout ${seconds} ${client} | tail -c ${bytes} | sha256sum`,
  };
}
