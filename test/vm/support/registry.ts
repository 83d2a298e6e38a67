import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { docker } from "@drover/lib/test/image";
import { root } from "../../../cli/host/paths";
import { buildStage } from "./disks";

const trustFolder = "/etc/docker/certs.d";

/** @returns the image of a registry that listens on port 5000 */
export async function buildRegistry(): Promise<string> {
  const tag = "drover-test/executors-registry";
  await docker("build", "--quiet", "--network=host", `--tag=${tag}`, join(root, "offline/docker-plugin/test/registry"));
  return tag;
}

/** A registry's self-signed certificate, which the host's Docker trusts until it is removed. */
export class TrustedCertificate {
  readonly folder = mkdtempSync(join(tmpdir(), "drover-registry-"));
  readonly file = join(this.folder, "ca.crt");
  readonly keyFile = join(this.folder, "key");
  /** Where any Docker engine looks for it. */
  readonly dockerFolder: string;

  private constructor(address: string) {
    this.dockerFolder = join(trustFolder, address);
  }

  static async create(address: string, ...hosts: string[]): Promise<TrustedCertificate> {
    const certificate = new TrustedCertificate(address);
    const { file, keyFile, dockerFolder } = certificate;
    const names = [`IP:${address}`, ...hosts.map((host) => `DNS:${host}`)];
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry \
-addext subjectAltName=${names.join()} -addext keyUsage=digitalSignature,keyCertSign`;
    execFileSync("openssl", [...request.split(" "), "-keyout", keyFile, "-out", file], { stdio: "pipe" });
    await certificate.onHost("install", "-D", `--target-directory=${dockerFolder}`, file);
    return certificate;
  }

  async remove(): Promise<void> {
    await this.onHost("rm", "-rf", this.dockerFolder);
    rmSync(this.folder, { recursive: true });
  }

  private async onHost(...command: string[]): Promise<void> {
    const volumes = [trustFolder, this.folder].map((path) => `--volume=${path}:${path}`);
    await docker("run", "--rm", "--network=none", ...volumes, await buildStage("qemu"), ...command);
  }
}
