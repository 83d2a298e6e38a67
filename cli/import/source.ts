import { readFileSync } from "node:fs";
import { sendRequest } from "@drover/lib/http/client";
import { wordsOf } from "@drover/lib/marathon/error";

const timeoutMs = 60_000;

export interface SourceOptions {
  /** The path of a CA certificate. */
  ca?: string;
  /** A DC/OS authentication token. */
  token?: string;
}

/** Downloads all groups, apps and pods of a Marathon with one GET. Credentials come from the URL or the token. */
export async function downloadGroups(address: string, { ca, token }: SourceOptions): Promise<string> {
  const url = new URL(address);
  // People paste the address of the UI or of an API route.
  url.pathname = `${url.pathname.replace(/\/(ui|v2)(\/.*)?$|\/+$/, "")}/v2/groups`;
  url.search = ["groups", "apps", "pods"].map((part) => `embed=group.${part}`).join("&");
  const shown = `${url.origin}${url.pathname}`;
  const headers = { accept: "application/json", ...(token && { authorization: `token=${token}` }) };
  const options = { headers, timeoutMs, ...(ca && { ca: readFileSync(ca) }) };
  const response = await sendRequest(url, options).catch(({ message, code }: NodeJS.ErrnoException) => {
    const hint = /CERT|SIGNATURE/.test(code ?? "") ? ". Pass the cluster's CA certificate with --ca" : "";
    throw new Error(`cannot reach ${shown}: ${message || code}${hint}`);
  });
  const { status, body } = response;
  if (status === 200 && /^\s*\{/.test(body)) return body;
  const hint = [401, 403].includes(status)
    ? "Put user:password@ in the URL, or set DCOS_AUTH_TOKEN."
    : status >= 300 && status < 400
      ? `Use the address that it redirects to: ${response.headers.location}`
      : "Is this Marathon's address? On DC/OS, it ends in /service/marathon.";
  throw new Error(`${shown} returned ${status}: ${wordsOf(body).slice(0, 200)}\n${hint}`);
}
