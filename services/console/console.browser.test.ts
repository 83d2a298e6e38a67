import { join } from "node:path";
import { loginTicket, viewerLogin } from "@drover/lib/access";
import { docker } from "@drover/lib/test/image";
import { waitFor } from "@drover/lib/test/wait";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { baseImage } from "../../cli/steps/base-image";
import { writePageTo } from "../../cli/terminal/browser";
import { bundleChronos, ChronosProcess } from "../chronos/test/chronos-process";
import { TestCluster } from "../marathon/test/test-cluster";
import { Commands } from "../mesos/test/commands";
import { barriers, startBrowser, visit } from "./test/browser";
import { startConsole } from "./test/console-process";
import { owner, startFrontProxy } from "./test/front-proxy";
import { breakApp, createApp, logIn, newVisitor, removeApp, rollBack, scaleApp } from "./test/steps";

/** Several waits for what is to be on screen. */
const testLimitMs = 300_000;

let cluster: TestCluster;
let browser: Browser;
let door: Awaited<ReturnType<typeof startFrontProxy>>;
let page: Page;

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start("console"), startBrowser()]);
  const { mesos } = cluster;
  const marathon = await cluster.marathon("/console");
  const chronos = await ChronosProcess.start(await bundleChronos(mesos.directory), {
    ...{ master: mesos.zk, zk_hosts: mesos.zookeeper.server, zk_path: "/console-jobs" },
    ...{ min_revive_offers_interval: "200", decline_offer_duration: "500" },
  });
  mesos.add(chronos.process);
  const console = await startConsole(mesos.directory, {
    CONSOLE_MESOS_URLS: mesos.masterUrl,
    CONSOLE_MARATHON_URLS: marathon.url,
    CONSOLE_CHRONOS_URLS: chronos.url,
    // There is no edge here.
    CONSOLE_EDGE_URLS: mesos.masterUrl,
    CONSOLE_ZOOKEEPER_SERVERS: mesos.zookeeper.server,
    CONSOLE_CLUSTER: "local",
    CONSOLE_FRONT_DOOR: "https://drover.localhost",
    CONSOLE_MACHINES: "ops100=127.0.0.1",
  });
  mesos.add(console);
  door = await startFrontProxy(mesos.directory, console.port, Number(new URL(mesos.masterUrl).port));
  await marathon.waitUntilLeader();
  await chronos.waitUntilReady();
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await door?.stop();
  await cluster?.mesos.remove();
}, 60_000);

it(
  "is the front door's start page, behind a login",
  async () => {
    page = await newVisitor(browser, `${door.url}/#/machines`);
    await logIn(page, { ...owner, password: "wrong" });
    await page.getByRole("alert").getByText("The user or the password is wrong").waitFor();
    expect(await barriers(page)).toEqual([]);
    await logIn(page, owner);
    // Where one wanted to go.
    await page.getByRole("heading", { name: "Machines" }).waitFor();

    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByRole("heading", { name: "Log in" }).waitFor();
    // As some write it: what the page asks for must not have it in its address.
    await visit(page, door.url.replace("//", `//${owner.username}:${owner.password}@`));
    await logIn(page, owner);
    await page.getByRole("heading", { name: "All is well" }).waitFor();
    expect(await barriers(page)).toEqual([]);
  },
  testLimitMs,
);

it(
  "takes a ticket of `drover open`, once it is there also at the other services",
  async () => {
    const { origin } = new URL(door.url);
    const way = new URL(`/_drover/login#${loginTicket(owner, 60)}`, door.url);
    const visitor = await newVisitor(browser, `file://${await writePageTo(way, cluster.mesos.directory)}`);
    await visitor.getByRole("heading", { name: "All is well" }).waitFor();
    expect(visitor.url()).toBe(`${origin}/`);
    await visit(visitor, origin.replace("//", "//console."));
    await visitor.getByRole("heading", { name: "All is well" }).waitFor();
    await visitor.context().close();
  },
  testLimitMs,
);

it(
  "starts an app, scales it, and follows the log of all its instances",
  async () => {
    const cmd = "while true; do echo hello from $HOST; sleep 1; done";
    const definition = { id: "/greeter", cmd, cpus: 0.1, mem: 32, constraints: [["hostname", "GROUP_BY"]] };
    await createApp(page, { Definition: JSON.stringify(definition) });
    await page.getByRole("heading", { name: "greeter" }).waitFor();
    await page.getByText("1 of 1 running").waitFor();

    await scaleApp(page, 2, "running");
    const log = page.getByRole("log");
    for (const host of ["127.0.0.1", "127.0.0.2"]) await log.getByText(`hello from ${host}`).last().waitFor();
    expect(await barriers(page)).toEqual([]);
  },
  testLimitMs,
);

/**
 * Opens a shell in an instance, types a line, and waits for what it prints. Another one is opened when the browser gives up
 * what it loads: see {@link visit}.
 */
async function typeInShell(host: string, line: string, printed: string): Promise<void> {
  const shell = page.getByRole("region", { name: "Shell" });
  const open = page.getByRole("button", { name: `Open a shell on ${host}` });
  const isThere = shell.getByText("lead out of the terminal");
  await open.click();
  await isThere
    .or(shell.getByText("open it again"))
    .waitFor()
    .catch(async () => {
      throw new Error(`no shell has opened: ${await page.locator("main").innerText()}`);
    });
  if (!(await isThere.isVisible())) await open.click();
  await isThere.waitFor();
  await page.keyboard.type(`${line}\n`);
  await shell.getByText(printed).first().waitFor({ state: "attached" });
}

/** Whether a page may open a web socket for shells; there is no such instance. */
function opensShells(page: Page): Promise<boolean> {
  const address = `${door.url.replace("http", "ws")}/api/shell/greeter?task=none`;
  return page.evaluate(
    (address) =>
      new Promise<boolean>((resolve) => {
        const socket = new WebSocket(address);
        socket.onopen = () => resolve(true);
        socket.onerror = () => resolve(false);
      }),
    address,
  );
}

/** For the docs: the app, and a shell that is open. */
async function takePicture(): Promise<void> {
  await page.keyboard.type("PS1='$ '; clear; ls; tail -n 4 stdout\n");
  await page.getByRole("region", { name: "Shell" }).getByText("stderr").first().waitFor({ state: "attached" });
  const clip = { x: 0, y: 0, width: 1000, height: 880 };
  await page.screenshot({ path: join(__dirname, "../../docs/console.png"), fullPage: true, clip });
}

it(
  "opens a shell in an instance, for nobody but its own page",
  async () => {
    const violations: string[] = [];
    page.on("console", (message) => {
      if (message.text().includes("Content Security Policy")) violations.push(message.text());
    });
    await typeInShell("127.0.0.2", "echo $((40 + 2)) in $(tail -n 1 stdout)", "42 in hello from 127.0.0.2");
    expect(await barriers(page)).toEqual([]);
    expect(violations).toEqual([]);
    if (process.env.SCREENSHOTS) await takePicture();
    await page.keyboard.press("Shift+Escape");
    await page.keyboard.press("Enter");
    await page.getByRole("region", { name: "Shell" }).waitFor({ state: "detached" });

    expect(await opensShells(page)).toBe(true);
    // An app of the same domain: the browser sends it the user's cookie.
    const other = await page.context().newPage();
    await visit(other, door.url.replace("//", "//app."));
    expect(await opensShells(other)).toBe(false);
    await other.close();
  },
  testLimitMs,
);

it(
  "opens a shell in a container of Docker's, which leaves nothing behind and ends with it",
  async () => {
    const box = { image: baseImage, parameters: [{ key: "label", value: "drover.test=console" }] };
    const app = { id: "/boxed", cmd: "sleep 600", cpus: 0.1, mem: 32, container: { type: "DOCKER", docker: box } };
    await createApp(page, { Definition: JSON.stringify(app) });
    await page.getByText("1 of 1 running").waitFor();

    await typeInShell("127", "sleep 4711 & ls /.dockerenv && echo sum-$((40 + 2))", "sum-42");
    const labels = ["drover.test=console", "MESOS_TASK_ID"].flatMap((label) => ["--filter", `label=${label}`]);
    const container = await docker("ps", "--quiet", ...labels);
    const processes = () => docker("top", container, "-o", "pid,args");
    expect(await processes()).toContain("sleep 4711");
    await page.getByRole("button", { name: "Close the shell" }).click();
    await waitFor("the end of what the shell has started", async () => !(await processes()).includes("sleep 4711"));
    expect(await processes()).toContain("sleep 600");

    await typeInShell("127", "echo sum-$((40 + 3))", "sum-43");
    await page.getByRole("button", { name: "Suspend" }).click();
    await page.getByText("The shell has ended.").waitFor();
    await page.getByRole("link", { name: "Apps" }).click();
    await page.getByRole("link", { name: "greeter", exact: true }).click();
  },
  testLimitMs,
);

it(
  "shows errors where they are, and why an app does not start, and takes a deployment back",
  async () => {
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "Definition" });
    const good = await editor.inputValue();
    await editor.fill(good.replace('"cpus": 0.1', '"cpus": -1'));
    const line = good.split("\n").findIndex((each) => each.includes('"cpus"')) + 1;
    await page.getByRole("button", { name: `Line ${line}` }).waitFor();
    expect(await barriers(page)).toEqual([]);

    // What Marathon tells of an app passes the check.
    await editor.fill(good);
    await editor.and(page.locator("[aria-invalid=false]")).waitFor();
    await breakApp(page);
    await page.getByRole("link", { name: "Home" }).click();
    await page.getByRole("heading", { name: "One thing is not well" }).waitFor();
    await page.getByRole("link", { name: "greeter" }).click();

    await rollBack(page);
    await page.getByText("2 of 2 running").waitFor();
  },
  testLimitMs,
);

it(
  "goes back to what an app was before",
  async () => {
    await scaleApp(page, 1, "running");
    // Opened anew, the page has the newest versions for sure.
    await page.getByRole("link", { name: "Apps" }).click();
    await page.getByRole("table", { name: "apps" }).getByRole("link", { name: "greeter", exact: true }).click();
    // The first is the one that could not start.
    await page.getByRole("button", { name: "Go back to this one" }).nth(1).click();
    await page.getByRole("dialog").getByRole("button", { name: "Go back" }).click();
    await page.getByText("2 of 2 running").waitFor();
    expect(await barriers(page)).toEqual([]);
  },
  testLimitMs,
);

it(
  "shows all to a user who may only look, and offers no changes",
  async () => {
    const visitor = await newVisitor(browser, `${door.url}/#/apps/greeter`);
    await logIn(visitor, viewerLogin(owner));
    await visitor.getByText("2 of 2 running").waitFor();
    await visitor.getByText("may only look").waitFor();
    await visitor.getByRole("region", { name: "Definition" }).getByText('"cpus": 0.1').waitFor();
    expect(await visitor.getByRole("button").allTextContents()).toEqual(["Skip to the content", "Log out"]);
    const refused = await visitor.evaluate(async () => (await fetch("/api/apps/greeter", { method: "DELETE" })).status);
    expect(refused).toBe(403);
    expect(await opensShells(visitor)).toBe(false);

    // As when the session ends while one looks.
    await visitor.route(/\/(api\/live|health)$/, (route) => route.fulfill({ status: 401 }));
    await visitor.reload();
    await visitor.getByRole("link", { name: "Log in again" }).waitFor();
    await visitor.context().close();
  },
  testLimitMs,
);

it(
  "creates a job, shows it behind the one that it follows, and runs it",
  async () => {
    const create = async (definition: object) => {
      await page.getByRole("link", { name: "Jobs" }).click();
      await page.getByRole("link", { name: "New job" }).click();
      await page.getByRole("textbox", { name: "Definition" }).fill(JSON.stringify(definition));
      await page.getByRole("button", { name: "Create it" }).click();
    };
    const job = { command: "echo done", cpus: 0.1, mem: 32 };
    await create({ ...job, name: "backup", schedule: "sometimes" });
    await page.getByRole("alert").getByText("sometimes").waitFor();
    await create({ ...job, name: "backup", schedule: "R/2030-01-01T00:00:00Z/P1D" });
    await page.getByRole("heading", { name: "backup" }).waitFor();
    await create({ ...job, name: "check", parents: ["backup"] });
    await page.getByText("after backup").waitFor();

    await page.getByRole("link", { name: "Jobs" }).click();
    await page.getByRole("button", { name: "Run now: backup" }).click();
    // One after the other.
    await page.getByRole("row", { name: /check.* succeeded/ }).waitFor();
    expect(await barriers(page)).toEqual([]);

    await page.getByRole("link", { name: "backup" }).click();
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "Definition" });
    await editor.fill((await editor.inputValue()).replace("P1D", "PT2H"));
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("every 2 hours").waitFor();
  },
  testLimitMs,
);

it(
  "removes an app, after a question",
  async () => {
    await page.getByRole("link", { name: "Apps" }).click();
    await page.getByRole("link", { name: "greeter", exact: true }).click();
    await page.getByRole("button", { name: "Remove" }).click();
    await page.getByRole("dialog").getByRole("button", { name: "No" }).click();
    await page.getByText("2 of 2 running").waitFor();
    await removeApp(page);
  },
  testLimitMs,
);

it(
  "shows what an ended task of any framework has written, by a link of Mesos's own page",
  async () => {
    const commands = new Commands(cluster.mesos.zk);
    onTestFinished(() => commands.end());
    await commands.run("a:task#1", "echo '<b>'$((6 * 7))");
    await commands.state("a:task#1", "TASK_FINISHED");
    const visitor = await newVisitor(browser, door.url.replace("//", "//mesos."));
    await logIn(visitor, viewerLogin(owner));
    await visitor.getByRole("row", { name: "a:task#1" }).getByRole("link", { name: "stdout" }).click();
    await visitor.getByText("<b>42").waitFor();
  },
  testLimitMs,
);

it(
  "misses a slave that has died, until it is back",
  async () => {
    const [, agent] = cluster.mesos.agents;
    await page.getByRole("link", { name: "Home" }).click();
    await agent?.end("SIGKILL");
    await page.getByText("127.0.0.2 Is lost to Mesos").waitFor();
    agent?.start();
    await page.getByRole("heading", { name: "All is well" }).waitFor();
  },
  testLimitMs,
);
