import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import { SMTPServer, type SMTPServerOptions } from "smtp-server";

/** An SMTP server. By default it offers STARTTLS with a certificate that is not trusted. */
export async function startMailServer(options: SMTPServerOptions = {}) {
  const mails: { to: string; user?: string; isEncrypted: boolean; text: string }[] = [];
  const server = new SMTPServer({
    ...{ authOptional: true, allowInsecureAuth: true, disableReverseLookup: true, logger: false },
    onAuth: ({ username, password }, _session, done) =>
      password === "secret" ? done(null, { user: username }) : done(new Error("wrong password")),
    onData: async (stream, { envelope, user, secure }, done) => {
      const to = envelope.rcptTo.map(({ address }) => address).join();
      mails.push({ to, user, isEncrypted: secure, text: await readText(stream) });
      done();
    },
    ...options,
  });
  // A client that rejects the certificate causes an error event.
  server.on("error", () => {});
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.server.address() as AddressInfo;
  return { mails, address: `127.0.0.1:${port}`, close: () => server.close() };
}
