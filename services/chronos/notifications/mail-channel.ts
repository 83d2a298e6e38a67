import type { Settings } from "../settings";
import { type Channel, deliveryTimeoutMs, ownersOf } from "./notification";

/** `a@example.com` or `Name <a@example.com>` */
const addressPattern = /^(?:[^<>]*<([^\s<>@]+@[^\s<>@]+)>|([^\s<>@]+@[^\s<>@]+))$/;

/** Mails a job's owners. Undefined without `--mail_server`. */
export function mailChannel(settings: Settings): Channel | undefined {
  const { mail_server: server, mail_from: from, mail_user: user, mail_password: pass } = settings;
  if (!server) return undefined;
  const secure = settings.mail_ssl || server.port === 465;
  const requireTLS = settings.mail_require_tls ?? user !== undefined;
  const options = {
    ...{ ...server, secure, requireTLS },
    auth: user === undefined ? undefined : { user, pass },
    // Where plain text is acceptable, so is a relay's self-signed certificate.
    tls: { rejectUnauthorized: secure || requireTLS },
    connectionTimeout: deliveryTimeoutMs,
    greetingTimeout: deliveryTimeoutMs,
    socketTimeout: deliveryTimeoutMs,
    dnsTimeout: deliveryTimeoutMs,
  };
  return {
    name: "mail",
    deliveries: ({ job, subject, message }) =>
      ownersOf(job).flatMap((owner) => {
        const [, bracketed, address = bracketed] = addressPattern.exec(owner) ?? [];
        // An owner may also be a team's name.
        if (address === undefined) return [];
        return async () => {
          // Loaded on use, because most clusters send no mail.
          const { createTransport } = await import("nodemailer");
          await createTransport(options).sendMail({ from, to: { name: "", address }, subject, text: message });
        };
      }),
    isTransient: (error) => ((error as { responseCode?: number }).responseCode ?? 0) < 500,
  };
}
