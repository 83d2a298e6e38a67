import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { loginTicket, viewerLogin } from "@drover/lib/access";
import { callJson } from "@drover/lib/framework/test/call-json";
import { shortTaskId } from "@drover/lib/mesos/task-owner";
import { docker } from "@drover/lib/test/image";
import { serviceProgram } from "@drover/lib/test/service-program";
import { waitFor } from "@drover/lib/test/wait";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { baseImage } from "../../cli/images/base-image";
import { writePageTo } from "../../cli/terminal/browser";
import { ChronosProcess } from "../chronos/test/chronos-process";
import type { MarathonProcess } from "../marathon/test/marathon-process";
import { TestCluster } from "../marathon/test/test-cluster";
import { Commands } from "../mesos/test/commands";
import { accessibilityViolations, startBrowser, visit } from "./test/browser";
import { startConsole } from "./test/console-process";
import { owner, startIngressProxy } from "./test/ingress-proxy";
import {
  breakApp,
  createApp,
  logIn,
  newVisitor,
  openSection,
  removeApp,
  rollBack,
  scaleApp,
  settled,
} from "./test/steps";

/** Each test waits for several screens. */
const timeoutMs = 300_000;

let cluster: TestCluster;
let browser: Browser;
let proxy: Awaited<ReturnType<typeof startIngressProxy>>;
let page: Page;
let marathon: MarathonProcess;

/** Clicks a button, and then one in its dialog. */
async function confirm(name: string | RegExp, choice: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).first().click();
  await page.getByRole("dialog").getByRole("button", { name: choice }).click();
}

beforeAll(async () => {
  [cluster, browser] = await Promise.all([TestCluster.start("console"), startBrowser()]);
  const { mesos } = cluster;
  marathon = await cluster.marathon("/console");
  const chronos = await ChronosProcess.start(await serviceProgram("chronos"), {
    ...{ master: mesos.zk, zk_hosts: mesos.zookeeper.server, zk_path: "/console-jobs" },
    ...{ min_revive_offers_interval: "200", decline_offer_duration: "500" },
  });
  mesos.add(chronos.process);
  const console = await startConsole({
    CONSOLE_MESOS_URLS: mesos.masterUrl,
    CONSOLE_MARATHON_URLS: marathon.url,
    CONSOLE_CHRONOS_URLS: chronos.url,
    // No route controller runs in this test.
    CONSOLE_EDGE_URLS: mesos.masterUrl,
    CONSOLE_ZOOKEEPER_SERVERS: mesos.zookeeper.server,
    CONSOLE_CLUSTER: "local",
    CONSOLE_FRONT_DOOR: "https://drover.localhost",
    CONSOLE_MACHINES: "ops100=127.0.0.1",
  });
  mesos.add(console);
  proxy = await startIngressProxy(mesos.directory, console.port, Number(new URL(mesos.masterUrl).port));
  await marathon.waitUntilLeader();
  await chronos.waitUntilReady();
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await proxy?.stop();
  await cluster?.mesos.remove();
}, 60_000);

it(
  "requires a login, and returns to the requested page",
  async () => {
    page = await newVisitor(browser, `${proxy.url}/#/machines`);
    await logIn(page, { ...owner, password: "wrong" });
    await page.getByRole("alert").getByText("Invalid user name or password").waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await logIn(page, owner);
    await page.getByRole("heading", { name: "Machines" }).waitFor();

    await page.getByRole("button", { name: "Log out" }).click();
    await page.getByRole("heading", { name: "Log in" }).waitFor();
    // Credentials in the page's URL must not break its requests.
    await visit(page, proxy.url.replace("//", `//${owner.username}:${owner.password}@`));
    await logIn(page, owner);
    await page.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
  },
  timeoutMs,
);

it(
  "accepts a ticket from `drover open`, and the session covers subdomains",
  async () => {
    const { origin } = new URL(proxy.url);
    const loginUrl = new URL(`/_drover/login#${loginTicket(owner, 60)}`, proxy.url);
    const visitor = await newVisitor(browser, `file://${await writePageTo(loginUrl, cluster.mesos.directory)}`);
    await visitor.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
    expect(visitor.url()).toBe(`${origin}/`);
    await visit(visitor, origin.replace("//", "//console."));
    await visitor.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
    await visitor.context().close();
  },
  timeoutMs,
);

it(
  "creates an app, scales it, and follows the log of all its instances",
  async () => {
    const cmd = "while true; do echo hello from $HOST; sleep 1; done";
    const definition = { id: "/greeter", cmd, cpus: 0.1, mem: 32, constraints: [["hostname", "GROUP_BY"]] };
    await createApp(page, { Definition: JSON.stringify(definition) });
    await page.getByRole("heading", { name: "greeter" }).waitFor();
    await page.getByText("1 of 1 running").waitFor();

    await scaleApp(page, 2, "running");
    await page
      .getByRole("table", { name: "instances" })
      .getByText(/^[\d.]+ of 32 MB$/)
      .first()
      .waitFor();
    const log = page.getByRole("log", { name: "Log" });
    for (const host of ["127.0.0.1", "127.0.0.2"]) await log.getByText(`hello from ${host}`).last().waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
  },
  timeoutMs,
);

/** Opens a shell, types a line and waits for its output. It reopens the shell after a network change: see {@link visit}. */
async function typeInShell(place: string, line: string, printed: string): Promise<void> {
  const shell = page.getByRole("region", { name: "Shell" });
  const open = page.getByRole("button", { name: `Shell ${place}` });
  const ready = shell.getByText("to leave the terminal");
  await open.click();
  await ready
    .or(shell.getByText("Open the shell again"))
    .waitFor()
    .catch(async () => {
      throw new Error(`the shell did not open: ${await page.locator("main").innerText()}`);
    });
  if (!(await ready.isVisible())) await open.click();
  await ready.waitFor();
  await page.keyboard.type(`${line}\n`);
  await shell.getByText(printed).first().waitFor({ state: "attached" });
}

/** Whether a page may open the shell's WebSocket. The task does not exist. */
function opensShells(page: Page): Promise<boolean> {
  const address = `${proxy.url.replace("http", "ws")}/api/shell/greeter?task=none`;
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

it(
  "opens a shell in an instance, and only for its own origin",
  async () => {
    const violations: string[] = [];
    page.on("console", (message) => {
      if (message.text().includes("Content Security Policy")) violations.push(message.text());
    });
    await typeInShell("on 127.0.0.2", "echo $((40 + 2)) in $(tail -n 1 stdout)", "42 in hello from 127.0.0.2");
    expect(await accessibilityViolations(page)).toEqual([]);
    expect(violations).toEqual([]);
    await page.keyboard.press("Shift+Escape");
    await page.keyboard.press("Enter");
    await page.getByRole("region", { name: "Shell" }).waitFor({ state: "detached" });

    expect(await opensShells(page)).toBe(true);
    // An app on a subdomain. The browser sends the user's cookie with its requests too.
    const other = await page.context().newPage();
    await visit(other, proxy.url.replace("//", "//app."));
    expect(await opensShells(other)).toBe(false);
    await other.close();
  },
  timeoutMs,
);

it(
  "opens a shell in a Docker container, which cleans up its processes and exits with the task",
  async () => {
    const box = { image: baseImage, parameters: [{ key: "label", value: "drover.test=console" }] };
    const app = {
      id: "/boxed",
      cmd: "trap exit TERM; sleep 600 & wait",
      cpus: 0.1,
      mem: 32,
      container: { type: "DOCKER", docker: box },
    };
    await createApp(page, { Definition: JSON.stringify(app) });
    await page.getByText("1 of 1 running").waitFor();

    await typeInShell("on 127", "sleep 4711 & ls /.dockerenv && echo sum-$((40 + 2))", "sum-42");
    const labels = ["drover.test=console", "MESOS_TASK_ID"].flatMap((label) => ["--filter", `label=${label}`]);
    const container = await docker("ps", "--quiet", ...labels);
    const processes = () => docker("top", container, "-o", "pid,args");
    expect(await processes()).toContain("sleep 4711");
    await page.getByRole("button", { name: "Close shell" }).click();
    await waitFor("the shell's processes to exit", async () => !(await processes()).includes("sleep 4711"));
    expect(await processes()).toContain("sleep 600");

    await typeInShell("on 127", "echo sum-$((40 + 3))", "sum-43");
    await page.getByRole("button", { name: "Suspend" }).click();
    await page.getByText("The shell has exited.").waitFor();
    await openSection(page, "Apps");
    await page.getByRole("link", { name: "greeter", exact: true }).click();
  },
  timeoutMs,
);

it(
  "marks errors by line, explains why an app does not start, and rolls back the deployment",
  async () => {
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "Definition" });
    const good = await editor.inputValue();
    await editor.fill(good.replace('"cpus": 0.1', '"cpus": -1'));
    const line = good.split("\n").findIndex((each) => each.includes('"cpus"')) + 1;
    await page.getByRole("button", { name: `Line ${line}` }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);

    // Marathon's own output is valid input.
    await editor.fill(good);
    await editor.and(page.locator("[aria-invalid=false]")).waitFor();
    await breakApp(page);
    await openSection(page, "Home");
    await page.getByRole("heading", { name: "1 problem" }).waitFor();
    await page.getByRole("list", { name: "Problems" }).getByRole("link", { name: "greeter" }).click();

    await rollBack(page);
    await page.getByText("2 of 2 running").waitFor();
  },
  timeoutMs,
);

it(
  "shows a canary beside the old version, and removes it",
  async () => {
    const { body } = await callJson("GET", `${marathon.url}/v2/apps/greeter`);
    const apps = [{ ...body.app, labels: { release: "next" } }];
    await callJson("PUT", `${marathon.url}/v2/canaries`, { apps, instances: 1, watchSeconds: 1 });
    await page.getByText("The canary has passed").waitFor();
    await page.getByRole("row", { name: /^Current .* 2 of 2 up/ }).waitFor();
    await page.getByRole("row", { name: /^Canary .* 1 of 1 up/ }).waitFor();
    await page.getByText("canary, up").waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.getByRole("button", { name: "Remove canary" }).click();
    await page.getByRole("heading", { name: "Canary" }).waitFor({ state: "detached" });
  },
  timeoutMs,
);

it(
  "previews and deploys an earlier version",
  async () => {
    await scaleApp(page, 1, "running");
    // Reopening the page guarantees a current list of versions.
    await openSection(page, "Apps");
    await page.getByRole("table", { name: "apps" }).getByRole("link", { name: "greeter", exact: true }).click();
    const versions = page.getByRole("table", { name: "versions" });
    // The first is the version that could not start.
    await versions.getByRole("button", { name: "Preview rollback" }).nth(1).click();
    await versions.getByText("+ instances: 2").waitFor();
    await versions.getByRole("button", { name: "Roll back" }).nth(1).click();
    await page.getByRole("dialog").getByRole("button", { name: "Deploy this version" }).click();
    await page.getByText("2 of 2 running").waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
  },
  timeoutMs,
);

it(
  "shows everything to a read-only user, and offers no changes",
  async () => {
    const visitor = await newVisitor(browser, `${proxy.url}/#/apps/greeter`);
    await logIn(visitor, viewerLogin(owner));
    await visitor.getByText("2 of 2 running").waitFor();
    await visitor.getByText("read-only").waitFor();
    await visitor.getByRole("region", { name: "Definition" }).getByText('"cpus": 0.1').waitFor();
    await visitor
      .getByRole("table", { name: "ended tasks" })
      .getByRole("row", { name: "killed Command" })
      .first()
      .waitFor();
    const buttons = await visitor.getByRole("button").allTextContents();
    expect(buttons.filter((label) => !/^(Show|Changes|Preview)/.test(label))).toEqual(["Skip to content", "Log out"]);
    const status = (method: string, path: string) =>
      visitor.evaluate(async ([method, path]) => (await fetch(`/api/${path}`, { method })).status, [method, path]);
    expect(await status("DELETE", "apps/greeter")).toBe(403);
    for (const path of ["stop-instance/greeter", "jobs/a/stop", "jobs/a/disable", "slaves/a/drain", "slaves/a/undrain"])
      expect(await status("POST", path), path).toBe(403);
    await visitor.getByRole("table", { name: "instances" }).getByRole("link").first().click();
    await visitor.getByRole("table", { name: "running tasks" }).waitFor();
    expect(await visitor.getByRole("button", { name: /drain/i }).count()).toBe(0);
    expect(await opensShells(visitor)).toBe(false);

    // Simulates an expired session.
    await visitor.route(/\/(api\/live|health)$/, (route) => route.fulfill({ status: 401 }));
    await visitor.clock.install();
    await visitor.reload();
    await waitFor("the link to log in again", async () => {
      // The page reports only an interruption that lasts.
      await visitor.clock.fastForward(5_000);
      return visitor.getByRole("link", { name: "Log in again" }).isVisible();
    });
    await visitor.context().close();
  },
  timeoutMs,
);

it(
  "creates and runs dependent jobs, and shows why one failed",
  async () => {
    const create = async (definition: object) => {
      await openSection(page, "Jobs");
      await page.getByRole("link", { name: "New job" }).click();
      await page.getByRole("textbox", { name: "Definition" }).fill(JSON.stringify(definition));
      await page.getByRole("button", { name: "Create job" }).click();
    };
    const job = { command: "echo done", cpus: 0.1, mem: 32 };
    await create({ ...job, name: "backup", schedule: "sometimes" });
    await page.getByRole("listitem").getByText("sometimes").waitFor();
    await create({ ...job, name: "backup", schedule: "R/2030-01-01T00:00:00Z/P1D" });
    await page.getByRole("heading", { name: "backup" }).waitFor();
    await create({
      ...job,
      name: "check",
      parents: ["backup"],
      retries: 0,
      command: "echo disk is $((99 + 1))% full >&2; exit 3",
    });
    await page.getByText("after backup").waitFor();

    await openSection(page, "Jobs");
    await page.getByRole("button", { name: "Run now: backup" }).click();
    await page.getByRole("row", { name: /check.* failed/ }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);

    await page.getByRole("link", { name: "check" }).click();
    const run = page.getByRole("table", { name: "runs" }).getByRole("row", { name: "exited with status 3" });
    await page.getByRole("log", { name: "Output" }).locator(".log-stderr").getByText("disk is 100% full").waitFor();
    // The slave's page lists the same task.
    await run.getByRole("link").first().click();
    await page
      .getByRole("row", { name: /^check .* failed .*exited with status 3/ })
      .getByRole("link", { name: "check" })
      .click();
    await page.getByRole("button", { name: "Remove", exact: true }).click();
    await page.getByRole("button", { name: "Remove job" }).click();
    await page.getByText("This job does not exist.").waitFor();

    await openSection(page, "Jobs");
    await page.getByRole("link", { name: "backup" }).click();
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "Definition" });
    await editor.fill((await editor.inputValue()).replace("P1D", "PT2H"));
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("every 2 hours").waitFor();
  },
  timeoutMs,
);

it(
  "stops a run, and disables its job",
  async () => {
    await page
      .getByRole("textbox", { name: "Definition" })
      .fill("name: backup\ncommand: sleep 600\nmem: 32\nschedule: R/2030-01-01T00:00:00Z/P1D");
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByRole("definition").getByText("sleep 600").waitFor();
    await page.getByRole("button", { name: "Run now" }).click();
    await page.getByText(/^Run \d+: running/).waitFor();
    await confirm("Stop", "Stop run");
    await page.getByRole("table", { name: "runs" }).getByRole("row", { name: "stopped" }).waitFor();
    await page.getByRole("button", { name: "Disable" }).click();
    await page.getByRole("button", { name: "Enable" }).waitFor();
    await page.getByRole("button", { name: "Run now" }).click();
    await page.getByRole("alert").getByText("the job is disabled").waitFor();
  },
  timeoutMs,
);

it(
  "shows a pod with its log, shell and files, and rolls back a version that crashes",
  async () => {
    const outside = join(cluster.mesos.directory, "outside.txt");
    writeFileSync(outside, "not the task's", { mode: 0o644 });
    const container = (name: string, shell: string) => ({
      name,
      exec: { command: { shell } },
      resources: { cpus: 0.1, mem: 32 },
    });
    const setUp = `echo '<b>'42 >notes.txt; ln -s ${outside} link; mkfifo pipe; echo ready-$((40 + 2)); sleep 600`;
    await marathon.call("POST", "/v2/pods", {
      id: "/duo",
      containers: [container("web", setUp), container("side", "sleep 601")],
    });
    await openSection(page, "Apps");
    await page.getByRole("table", { name: "apps" }).getByRole("link", { name: "duo" }).click();
    await settled(page, "1 of 1 running");
    await page.getByRole("log", { name: "Log" }).getByText("ready-42").waitFor();
    await typeInShell("in web", "echo has-$(ls notes*)", "has-notes.txt");

    await page.getByRole("table", { name: "instances" }).getByRole("link", { name: "web" }).click();
    await page
      .getByRole("region", { name: "Timeline" })
      .getByText(/^Running .* so far/)
      .waitFor();
    await page.getByRole("row", { name: "pipe Not shown: it is not a regular file" }).waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.getByRole("button", { name: "link" }).click();
    await page.getByText("link: it is outside the sandbox").waitFor();
    await page.getByRole("button", { name: /^duo\.instance-/ }).click();
    await page.getByRole("button", { name: "notes.txt" }).click();
    await page.getByText("<b>42").waitFor();

    await page.getByRole("link", { name: "duo (web)" }).click();
    await page.getByRole("button", { name: "Edit" }).click();
    const editor = page.getByRole("textbox", { name: "Definition" });
    await editor.fill((await editor.inputValue()).replace("sleep 601", "exit 3"));
    await page.getByRole("button", { name: "Deploy", exact: true }).click();
    await page
      .getByRole("table", { name: "ended tasks" })
      .getByRole("row", { name: /side failed .*status 3/ })
      .first()
      .waitFor();
    await openSection(page, "Home");
    await page
      .getByRole("list", { name: "Problems" })
      .getByRole("listitem")
      .filter({ hasText: "status 3" })
      .getByRole("link", { name: "duo" })
      .click();
    await page.getByRole("table", { name: "versions" }).getByRole("button", { name: "Roll back" }).click();
    await page.getByRole("button", { name: "Deploy this version" }).click();
    await page.getByRole("region", { name: "Definition" }).getByText("sleep 601").waitFor();
    await scaleApp(page, 2, "running");
    await confirm(/^Stop 127/, "Stop and scale down");
    await settled(page, "1 of 1 running");
    await confirm("Remove", "Remove pod");
    await page.getByText("does not exist").waitFor();
  },
  timeoutMs,
);

it(
  "drains a slave after moving its tasks, undrains it, and replaces one instance",
  async () => {
    const tasks = async () => (await marathon.running("/greeter")).sort((a, b) => a.id.localeCompare(b.id));
    await visit(page, `${proxy.url}/#/machines/127.0.0.2`);
    await confirm("Drain", "Drain slave");
    await page.getByRole("log", { name: "Drain" }).getByText("Drained 127.0.0.2.").waitFor();
    const moved = await tasks();
    expect(moved.map(({ host }) => host)).toEqual(["127.0.0.1", "127.0.0.1"]);
    await page
      .getByRole("row", { name: /^greeter .* killed/ })
      .first()
      .waitFor();
    expect(await accessibilityViolations(page)).toEqual([]);
    await page.getByRole("button", { name: "Undrain" }).click();
    await page.getByText("The slave accepts tasks again.").waitFor();

    const tasksUrl = /\/api\/slaves\/[^/]+\/tasks$/;
    const failed = { name: "crash", agentId: "agent", state: "TASK_FAILED", cpus: 0.1, memMb: 32, outputPath: "" };
    const json = Array.from({ length: 20 }, (_, index) => ({ ...failed, id: `crash.${index}` }));
    await page.route(tasksUrl, (route) => route.fulfill({ json }));
    const ended = page.getByRole("table", { name: "ended tasks" }).getByRole("rowheader");
    const more = page.getByRole("button", { name: "Show more (15 of 20)" });
    await more.waitFor();
    expect(await ended.count()).toBe(15);
    await more.click();
    await more.waitFor({ state: "detached" });
    expect(await ended.count()).toBe(20);
    await page.unroute(tasksUrl);

    await visit(page, `${proxy.url}/#/apps/greeter`);
    await confirm(`Stop 127.0.0.1/${shortTaskId(moved[0]?.id ?? "")}`, "Stop and replace");
    await page
      .getByRole("table", { name: "instances" })
      .getByRole("row", { name: /^127.0.0.2.* running/ })
      .waitFor();
    expect((await tasks()).filter(({ host }) => host === "127.0.0.1")).toMatchObject([{ id: moved[1]?.id }]);
  },
  timeoutMs,
);

it(
  "removes an app after confirmation",
  async () => {
    await openSection(page, "Apps");
    await page.getByRole("link", { name: "greeter", exact: true }).click();
    await page.getByRole("button", { name: "Remove", exact: true }).click();
    await page.getByRole("dialog").getByRole("button", { name: "Cancel" }).click();
    await page.getByText("2 of 2 running").waitFor();
    await removeApp(page);
  },
  timeoutMs,
);

it(
  "serves the output of any framework's ended task to the links on Mesos' page",
  async () => {
    const commands = new Commands(cluster.mesos.zk);
    onTestFinished(() => commands.end());
    await commands.run("a:task#1", "echo '<b>'$((6 * 7))");
    await commands.state("a:task#1", "TASK_FINISHED");
    const visitor = await newVisitor(browser, proxy.url.replace("//", "//mesos."));
    await logIn(visitor, viewerLogin(owner));
    await visitor.getByRole("row", { name: "a:task#1" }).getByRole("link", { name: "stdout" }).click();
    await visitor.getByText("<b>42").waitFor();
  },
  timeoutMs,
);

it(
  "reports a dead slave until it returns",
  async () => {
    const [, agent] = cluster.mesos.agents;
    await openSection(page, "Home");
    await agent?.end("SIGKILL");
    await page.getByText("127.0.0.2 Unreachable").waitFor();
    agent?.start();
    await page.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
  },
  timeoutMs,
);
