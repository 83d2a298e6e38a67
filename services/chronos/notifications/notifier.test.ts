import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { empty } from "@drover/lib/http/reply";
import { Router } from "@drover/lib/http/router";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import type { SMTPServerOptions } from "smtp-server";
import { expect, it, onTestFinished } from "vitest";
import { readSettings } from "../settings";
import { startMailServer } from "../test/mail-server";
import { never, SimulatedChronos } from "../test/simulated-chronos";
import type { JobFailure } from "./notification";
import { Notifier } from "./notifier";

async function startRelay(options?: SMTPServerOptions) {
  const { mails, address, close } = await startMailServer(options);
  onTestFinished(close);
  return { mails, flags: ["--mail_server", address, "--mail_from", "chronos@example.com"] };
}

/** @param statuses of the first responses; later ones are 204 */
async function startWebhook(statuses: number[] = []) {
  const posts: unknown[] = [];
  const router = new Router().on("POST", "/hook", async ({ json }) => {
    posts.push(await json());
    return empty(statuses.shift() ?? 204);
  });
  const server = await listen(withBasicAuth(router.handle, [{ user: "u", password: "p" }]), 0, "127.0.0.1");
  onTestFinished(() => server.close(0));
  const url = `http://127.0.0.1:${server.port}/hook`;
  return { posts, flags: ["--http_notification_url", url, "--http_notification_credentials", "u:p"] };
}

function notifierWith(flags: string[], limits = {}): Notifier {
  const settings = readSettings(["--master", "master:5050", "--cluster_name", "prod", ...flags], {});
  const all = { retryForMs: 60_000, retryEveryMs: 1, maxQueued: 10, ...limits };
  return new Notifier(settings, createLogger("chronos", "silent"), all);
}

/** Fails every attempt of a run. @returns what the leader reports */
async function failJob(fields: object): Promise<JobFailure> {
  const chronos = await SimulatedChronos.start();
  await chronos.post({ name: "report", command: "make report", schedule: never, retries: 1, ...fields });
  await chronos.update(await chronos.run("report"), "TASK_FAILED");
  expect(chronos.failures).toEqual([]);
  await chronos.update((await chronos.launch())[0], "TASK_FAILED");
  expect(chronos.failures).toHaveLength(1);
  return chronos.failures[0] as JobFailure;
}

const owner = "ann@example.com";

it("mails each owner that is an address, once the retries are used up", async () => {
  const { mails, flags } = await startRelay();
  const owners = `${owner}, data team,Bob <bob@example.com>, x@example.com\r\nBcc: eve@example.com`;
  await notifierWith(flags).notify(await failJob({ owner: owners }));
  expect(mails).toMatchObject([{ to: owner, isEncrypted: true }, { to: "bob@example.com" }]);
  for (const line of ["Subject: [prod] [Chronos] job 'report' failed!", "Reason: TASK_FAILED", "Attempts: 2"])
    expect(mails[0]?.text).toContain(line);
});

it("a run that succeeds or is killed on request is not reported", async () => {
  const chronos = await SimulatedChronos.start();
  await chronos.post({ name: "report", command: "x", schedule: never, retries: 0, owner });
  await chronos.update(await chronos.run("report"), "TASK_FINISHED");
  const taskId = await chronos.run("report");
  await chronos.actions.killTasks("report");
  await chronos.update(taskId, "TASK_KILLED");
  expect(chronos.failures).toEqual([]);
});

it.each([
  ["without TLS", { hideSTARTTLS: true, disabledCommands: ["STARTTLS"] }],
  ["with an untrusted certificate", {}],
])("sends a password to a server %s only if mail_require_tls is false", async (_, options) => {
  const { mails, flags } = await startRelay(options);
  const failure = await failJob({ owner });
  const withLogin = [...flags, "--mail_user", "drover", "--mail_password", "secret"];
  const strict = notifierWith(withLogin, { retryForMs: 0 });
  await strict.notify(failure);
  expect([mails, strict.dropped()]).toEqual([[], [{ channel: "mail", count: 1 }]]);
  await notifierWith([...withLogin, "--mail_require_tls=false"]).notify(failure);
  expect(mails).toMatchObject([{ to: owner, user: "drover" }]);
});

it("retries a mail that is deferred, but not one that is rejected", async () => {
  const codes = [550, 451];
  const { mails, flags } = await startRelay({
    onRcptTo: (_address, _session, done) =>
      done(codes.length > 0 ? Object.assign(new Error("no"), { responseCode: codes.shift() }) : null),
  });
  await notifierWith(flags).notify(await failJob({ owner: `gone@example.com,${owner}` }));
  expect(mails).toMatchObject([{ to: owner }]);
});

it("posts upstream's payload, retries after a 503, and reports that the job was disabled", async () => {
  const { posts, flags } = await startWebhook([503]);
  await notifierWith(flags).notify({ ...(await failJob({ owner: "data team" })), isDisabledNow: true });
  const failed = { subject: "[prod] [Chronos] job 'report' failed!", to: "data team", job: "report", errorCount: "1" };
  expect(posts).toMatchObject([failed, failed, { subject: "[prod] [Chronos] job 'report' disabled" }]);
});

it("posts for a job without an owner, and drops messages when the queue is full", async () => {
  const { posts, flags } = await startWebhook();
  const [notifier, failure] = [notifierWith(flags, { maxQueued: 2 }), await failJob({})];
  await Promise.all([1, 2, 3].map(() => notifier.notify(failure)));
  expect([posts.length, notifier.dropped()]).toEqual([2, [{ channel: "http", count: 1 }]]);
  expect(posts[0]).not.toHaveProperty("to");
});
