import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { OutgoingHttpHeaders } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accessSecrets, pkceChallenge, sessionToken, viewerLogin } from "@drover/lib/access";
import { type AuditEntry, auditPath, oidcPath, proofHeader } from "@drover/lib/auth-api";
import { basicHeader } from "@drover/lib/credentials";
import { fixedLookup } from "@drover/lib/http/fixed-lookup";
import { listen } from "@drover/lib/http/server";
import { exchange } from "@drover/lib/marathon/connection";
import { freePort } from "@drover/lib/test/port";
import { waitFor } from "@drover/lib/test/wait";
import { Command } from "commander";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { resolveEnvironment } from "../../cli/command-line";
import { addAudit } from "../../cli/commands/audit";
import { addLogin } from "../../cli/commands/login";
import { addLogs } from "../../cli/commands/logs";
import { addRemove } from "../../cli/commands/remove";
import { bundle } from "../../cli/images/bundle";
import { anApp } from "../../cli/test/app";
import { createCertificateAuthority, issueServerCertificate } from "../../plugins/drover/pki/certificates";
import { oidc } from "../../stacks/settings/security";
import { PING } from "../../templates/haproxy/alias";
import { startBrowser, visit } from "../console/test/browser";
import { startConsole } from "../console/test/console-process";
import { commandCode } from "./login/routes";
import { IngressMachine } from "./test/ingress-machine";
import { client, startProvider } from "./test/oidc-provider";

/** A checkout with an environment file but no state. */
const checkout = vi.hoisted(() => `${process.env.TMPDIR ?? "/tmp"}/drover-auth-clone-${process.pid}`);
vi.mock("../../cli/host/paths", async (real) => ({ ...(await real<object>()), root: checkout, stateDir: checkout }));

const domain = "drover.localhost";
const owner = { username: "admin", password: "s3cret" };
const access = accessSecrets(owner);
const as = ({ username, password }: typeof owner) => ({ authorization: basicHeader({ user: username, password }) });
const accounts = {
  ada: { email: "ada@example.org", email_verified: true, groups: ["staff", "operations"] },
  bob: { email: "ada@example.org", email_verified: false, groups: ["staff"] },
  eve: { groups: ["guests"] },
};

const dir = mkdtempSync(join(tmpdir(), "drover-auth-"));
const stops: (() => unknown)[] = [];
let [frontDoor, marathon, ca] = ["", "", ""];
let browser: Browser;
let first: IngressMachine;
let second: IngressMachine;
let startFirst: () => Promise<void>;

beforeAll(async () => {
  chmodSync(dir, 0o755);
  const [httpPort, httpsPort] = [await freePort(), await freePort()];
  [frontDoor, marathon] = [`https://${domain}:${httpsPort}`, `https://marathon.${domain}:${httpsPort}`];
  mkdirSync(join(checkout, "stacks"), { recursive: true });
  writeFileSync(
    join(checkout, "stacks/Pulumi.local.yaml"),
    `config:\n  drover:frontDoor: { httpsPort: ${httpsPort} }\n`,
  );
  const provider = await startProvider(`${frontDoor}${oidcPath}/callback`, accounts);
  const authority = await createCertificateAuthority("test");
  const { serverCertificate, serverKey } = await issueServerCertificate(authority, domain);
  ca = authority.caCertificate;
  writeFileSync(join(dir, "ca.pem"), ca);
  writeFileSync(join(dir, "provider.pem"), provider.pem);
  writeFileSync(join(dir, "certificates.json"), JSON.stringify({ given: [`${serverCertificate}\n${serverKey}`] }));
  await bundle({ edge: join(__dirname, "main.ts") }, dir);

  // A minimal Marathon and Mesos with one app, whose task is on an unreachable slave.
  const app = { ...anApp({ id: "/web" }), tasks: [{ id: "web.1", host: "127.0.0.99" }] };
  const service = await listen(
    ({ url }, response) => response.end(JSON.stringify(url?.startsWith("/v2/deployments") ? [] : { app, slaves: [] })),
    0,
    "127.0.0.1",
  );
  const url = `http://127.0.0.1:${service.port}`;
  const console = await startConsole({
    ...{ CONSOLE_MESOS_URLS: url, CONSOLE_MARATHON_URLS: url, CONSOLE_EDGE_URLS: "http://127.0.0.1:1" },
    ...{ CONSOLE_FRONT_DOOR: frontDoor, CONSOLE_CLUSTER: "local" },
  });
  [first, second] = [new IngressMachine(dir, await freePort()), new IngressMachine(dir, await freePort())];
  stops.push(provider.stop, service.close, () => console.end("SIGKILL"));
  const roles = oidc.parse({ issuer: provider.issuer, ...client, admins: ["operations"], readers: ["staff"] });
  const settingsWithPeer = ({ edgePort }: IngressMachine) => ({
    peers: [`http://127.0.0.1:${edgePort}`],
    credentials: [{ user: "audit", password: "of edges" }],
    oidc: { ...roles, frontDoor, sessionKey: access.sessionKey },
  });
  const at = ({ port }: { port: number }) => [{ name: "a", address: "127.0.0.1", port }];
  startFirst = async () => {
    await first.startEdge(settingsWithPeer(second));
    await first.startProxy({
      ...{ domain, httpPort, httpsPort, publicHttpsPort: httpsPort, access, requiredAliases: [] },
      aliases: [
        { name: "marathon", servers: at(service), check: PING },
        { name: "console", servers: at(console), check: "/health", isDefault: true },
      ],
    });
  };
  [browser] = await Promise.all([startBrowser(), startFirst(), second.startEdge(settingsWithPeer(first))]);
}, 240_000);

afterAll(async () => {
  await Promise.all([browser?.close(), first?.destroy(), second?.destroy(), ...stops.map((stop) => stop())]);
  for (const folder of [dir, checkout]) rmSync(folder, { recursive: true });
}, 60_000);

const send = (method: string, url: string, headers: OutgoingHttpHeaders = {}, body?: unknown) =>
  exchange(
    new URL(url, frontDoor),
    { urls: [], ca, lookup: fixedLookup("127.0.0.1"), headers },
    { method, body, timeoutMs: 20_000, agent: false },
  );

const logged = async (match: string): Promise<AuditEntry[]> =>
  JSON.parse((await send("GET", `${auditPath}?lines=100&match=${match}`, as(owner))).body);

/** Opens an address in a fresh browser context. */
async function pageAt(address: string): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  // The provider's page loads a font from the internet.
  await page.route(/fonts\./, (route) => route.abort());
  await visit(page, address);
  return page;
}

/** Completes the provider's login and consent pages. */
async function signIn(page: Page, account: keyof typeof accounts): Promise<Page> {
  await page.fill("[name=login]", account);
  await page.fill("[name=password]", "any");
  await page.click("[type=submit]");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.waitForURL(({ hostname }) => hostname !== "localhost");
  return page;
}

/** Runs a command and returns its output. @param account the account to use if the command starts a login */
async function drover(line: string, account: keyof typeof accounts = "eve"): Promise<string> {
  let printed = "";
  let browsing: Promise<unknown> | undefined;
  const print = (text: unknown) => {
    printed += text;
    const address = /^https:\S+challenge=\S+/m.exec(String(text))?.[0];
    if (address) browsing = pageAt(address).then((page) => signIn(page, account));
    return true;
  };
  const spies = [process.stdout, process.stderr].map((stream) => vi.spyOn(stream, "write").mockImplementation(print));
  const program = new Command().hook("preAction", (_, command) => resolveEnvironment(command));
  for (const add of [addLogin, addAudit, addRemove, addLogs]) add(program);
  await program.parseAsync(line.split(" "), { from: "user" }).finally(() => spies.map((spy) => spy.mockRestore()));
  await browsing;
  return printed;
}

it("a browser logs in at the provider, returns to the requested page and is audited as that user", async () => {
  const page = await pageAt(`${marathon}/wanted?a=1`);
  await page.getByText("single sign-on").click();
  expect((await signIn(page, "ada")).url()).toBe(`${marathon}/wanted?a=1`);
  await page.evaluate("fetch('/v2/apps/by-browser', { method: 'DELETE' })");
  expect(await logged("by-browser")).toMatchObject([{ user: "oidc:ada@example.org", method: "DELETE", status: 200 }]);
  await visit(page, `${frontDoor}${oidcPath}/start?to=https://evil-${new URL(frontDoor).host}/`);
  expect(page.url()).toBe(`${frontDoor}/`);
  await page.close();
});

it("denies a session to a user without a role, and to a login that another client started", async () => {
  const page = await signIn(await pageAt(`${frontDoor}${oidcPath}/start`), "eve");
  expect(await page.textContent("body")).toContain("oidc:eve has no role");
  expect(await page.evaluate("fetch('/').then(({ status }) => status)")).toBe(401);
  expect((await send("GET", page.url())).status).toBe(400);
  const other = await send("GET", page.url(), { cookie: "__Host-drover-login=state=a&nonce=b&verifier=c" });
  expect(other).toEqual({ status: 401, body: expect.stringContaining('"state"') });
  const code = commandCode(access.sessionKey, { name: "ada", access: "write" }, pkceChallenge("hers"));
  const status = async (verifier: string) =>
    (await send("GET", `${oidcPath}/token`, { [proofHeader]: `${code} ${verifier}` })).status;
  expect([await status("another"), await status("hers")]).toEqual([401, 200]);
});

it("the CLI works without Pulumi state: readers can read, admins can modify", async () => {
  expect(await drover(`login --ca ${dir}/ca.pem --address 127.0.0.1`, "bob")).toContain("oidc:bob is a reader");
  expect(await drover("logs web")).toContain("127.0.0.99");
  await expect(drover("remove web --yes")).rejects.toThrow("has read-only access");
  await expect(drover("audit")).rejects.toThrow("for admins");
  await drover("login", "ada");
  await drover("remove web --yes");
  expect(await drover("audit -n 1")).toMatch(
    /^TIME.*\n\S+ +oidc:ada@example.org +127.0.0.1 +200 +DELETE marathon\S+\/v2\/apps\/web\n$/,
  );
});

it("the audit log ignores forged headers and contains no secrets", async () => {
  const token = sessionToken(access.sessionKey, { name: "ada", access: "write" });
  const renamed = token.replace(/:[^:.]+\./, ":Ym9i.");
  expect((await send("PUT", `${marathon}/forged`, { authorization: `Bearer ${renamed}` })).status).toBe(401);
  const forgedHeaders = { "x-forwarded-for": "1.2.3.4", Authorization: [`Bearer ${renamed}`, as(owner).authorization] };
  const id = 'forged"}\n{"user":"Ym9i';
  await send("POST", `${marathon}/v2/apps?key=hidden`, forgedHeaders, { id, env: { KEY: "hidden".repeat(20_000) } });
  const upgrade = { connection: "upgrade", upgrade: "websocket", "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==" };
  await send("GET", `/api/shell/forged${"x".repeat(10_000)}`, { authorization: `Bearer ${token}`, ...upgrade });
  expect(await logged("forged")).toMatchObject([
    { user: "admin", from: "127.0.0.1", path: "/v2/apps", subject: id, status: 200 },
    { user: "ada", method: "GET", status: 403 },
  ]);
  expect(await first.auditLog()).not.toMatch(/hidden|Basic|write:/);
  const read = (headers: object) => send("GET", `${auditPath}?lines=1`, { ...headers, "x-drover-access": "write" });
  const responses = [
    await read({}),
    await read(as(viewerLogin(owner))),
    await fetch(`http://127.0.0.1:${first.edgePort}/audit`),
  ];
  expect(responses.map(({ status }) => status)).toEqual([401, 403, 401]);
});

it("the audit log is written while the edge is down, and is restored after a disk loss", async () => {
  await first.withoutEdge(() => send("PUT", `${marathon}/stays/1`, as(owner)));
  await waitFor("a copy", async () => (await second.auditLog()).includes("stays"), 60_000);
  await first.destroy();
  await startFirst();
  await send("PUT", `${marathon}/stays/2`, as(owner));
  expect((await logged("stays")).map(({ path }) => path)).toEqual(["/stays/1", "/stays/2"]);
}, 120_000);
