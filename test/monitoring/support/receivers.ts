import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json, text } from "node:stream/consumers";
import { SMTPServer } from "smtp-server";

export interface Alert {
  status: "firing" | "resolved";
  labels: Record<string, string>;
  annotations: Record<string, string>;
}

/** A webhook and a mail server that record what they receive. */
export class Receivers {
  /** The alerts of all notifications, in order. */
  readonly alerts: Alert[] = [];
  /** Each with its headers. Quoted-printable line breaks are removed. */
  readonly mails: string[] = [];

  private readonly http = createServer(async (request, response) => {
    this.alerts.push(...((await json(request)) as { alerts: Alert[] }).alerts);
    response.end();
  });

  private readonly smtp = new SMTPServer({
    disabledCommands: ["STARTTLS", "AUTH"],
    disableReverseLookup: true,
    closeTimeout: 1,
    onData: async (stream, _session, done) => {
      this.mails.push((await text(stream)).replaceAll("=\r\n", ""));
      done();
    },
  });

  /** @returns the value of `drover:alerts` that sends to them */
  async listen(host: string) {
    const servers = [this.http.listen(0, host), this.smtp.listen(0, host)];
    await Promise.all(servers.map((server) => once(server, "listening")));
    const [http, smtp] = servers.map((server) => `${host}:${(server.address() as AddressInfo).port}`);
    return {
      webhook: `http://${http}/secret-token`,
      email: { server: smtp, from: "drover@example.org", to: ["ops@example.org"], requireTls: false },
    };
  }

  /** The received alerts that have this status and these labels. */
  matching(status: Alert["status"], labels: Alert["labels"]): Alert[] {
    const hasLabels = (alert: Alert) => Object.entries(labels).every(([name, value]) => alert.labels[name] === value);
    return this.alerts.filter((alert) => alert.status === status && hasLabels(alert));
  }

  close(): void {
    this.http.close();
    this.http.closeAllConnections();
    this.smtp.close();
  }
}
