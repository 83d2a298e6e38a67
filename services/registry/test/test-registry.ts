import { docker, testNetwork } from "@drover/lib/test/image";
import { waitForStatus } from "@drover/lib/test/wait";
import { hashSync } from "bcryptjs";
import { buildImages } from "../../../cli/images/build";
import { catalogue } from "../../../cli/images/catalogue";
import { createCertificateAuthority, issueMemberCertificate } from "../../../plugins/drover/pki/certificates";

/** Host name of the registry's certificate. */
export const registryName = "docker.marathon.mesos";

/** A registry container with both endpoints on 127.0.0.1. The writer is `admin` with the password `secret`. */
export interface TestRegistry {
  container: string;
  readingPort: number;
  writingPort: number;
  /** The PEM CA certificate. */
  authority: string;
}

/** @param name the test suite, for the container's label */
export async function startTestRegistry(name: string): Promise<TestRegistry> {
  const authority = await createCertificateAuthority("test");
  const { certificate, key } = await issueMemberCertificate(authority, registryName);
  const env = {
    CERTIFICATE_FILE: certificate,
    KEY_FILE: key,
    WRITERS_FILE: `admin:${hashSync("secret", 4)}`,
    PORT0: "5001",
  };
  const specs = catalogue.filter((spec) => spec.name === "registry");
  const { registry: image = "" } = await buildImages(specs, () => {});
  const container = await docker(
    ...["run", "--detach", "--network", (await testNetwork()).name, "--label", `drover.test=${name}`],
    ...["--cap-drop", "ALL"],
    ...["--publish", "127.0.0.1::5000", "--publish", "127.0.0.1::5001"],
    ...Object.entries(env).flatMap(([variable, value]) => ["--env", `${variable}=${value}`]),
    image,
  );
  const portOf = async (port: string) => Number((await docker("port", container, port)).split(":").pop());
  const [readingPort, writingPort] = [await portOf("5000"), await portOf("5001")];
  await waitForStatus(`http://127.0.0.1:${writingPort}/`, 200);
  return { container, readingPort, writingPort, authority: authority.caCertificate };
}

export async function removeTestRegistry(registry: TestRegistry | undefined): Promise<void> {
  if (registry) await docker("rm", "--force", "--volumes", registry.container);
}
