import { startAzurite } from "@drover/lib/test/azurite";
import { buildTestImage, docker } from "@drover/lib/test/image";
import { startS3 } from "@drover/lib/test/s3";
import { waitFor } from "@drover/lib/test/wait";

/** A running server that can hold Pulumi's state. */
export interface TestBackend {
  /** The URL of one of several independent backends on it. */
  url(name: string): string;
  /** Its credentials. */
  variables: Record<string, string>;
  stop(): Promise<unknown>;
}

/** Starts a server, by the scheme of its URLs. */
export const backends: Record<string, () => Promise<TestBackend>> = {
  async s3() {
    const { bucket, endpoint, variables, stop } = await startS3();
    return {
      url: (name) => `s3://${bucket}/${name}?endpoint=${endpoint}&s3ForcePathStyle=true&awssdk=v1`,
      variables: { ...variables, AWS_EC2_METADATA_DISABLED: "true" },
      stop,
    };
  },

  async azblob() {
    const { port, account, key, container, stop } = await startAzurite();
    return {
      url: (name) => `azblob://${container}/${name}?protocol=http&domain=127.0.0.1:${port}`,
      variables: { AZURE_STORAGE_ACCOUNT: account, AZURE_STORAGE_KEY: key },
      stop,
    };
  },

  async postgres() {
    const password = "state password";
    const id = await docker(
      ...["run", "--detach", "--label", "drover.test=state", "--publish", "127.0.0.1::5432"],
      ...[
        "--tmpfs",
        "/var/lib/postgresql/data",
        "--env",
        `POSTGRES_PASSWORD=${password}`,
        await buildTestImage("postgis"),
      ],
    );
    const stop = () => docker("rm", "--force", "--volumes", id);
    try {
      const query = ["psql", "--host=127.0.0.1", "--username=postgres", "--command=SELECT 1"];
      await waitFor("PostgreSQL", () => docker("exec", "--env", `PGPASSWORD=${password}`, id, ...query), 180_000);
      const address = await docker("port", id, "5432");
      const url = (name: string) => `postgres://postgres@${address}/postgres?sslmode=disable&table=${name}`;
      return { url, variables: { PGPASSWORD: password }, stop };
    } catch (error) {
      await stop();
      throw error;
    }
  },
};
