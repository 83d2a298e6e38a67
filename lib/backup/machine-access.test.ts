import { expect, it } from "vitest";
import { retryAfterSshTimeouts } from "./machine-access";

/** A step that fails with these messages, and then succeeds. @returns the attempt that succeeded */
const after = (...messages: string[]) =>
  retryAfterSshTimeouts(
    async (attempt) => {
      if (attempt <= messages.length) throw new Error(messages[attempt - 1]);
      return attempt;
    },
    { progress() {}, pauseMs: 0 },
  );

const login = "SSH to drover@10.0.0.1:22 (ops100) failed:";

it.each([
  `${login} Timed out while waiting for handshake`,
  `${login} the connection timed out after 10 s`,
  `${login} the server closed the connection`,
  "cannot save block volume db: SSH to slave-000 was lost: it timed out",
  "cannot list the block volumes: connection from ops100 to 10.0.1.1:5051 timed out after 10 s",
])("repeats a step twice after: %s", async (message) => {
  expect(await after(message, message)).toBe(3);
  await expect(after(message, message, message)).rejects.toThrow(message);
});

it.each([`${login} All configured authentication methods failed`, "the disk of /srv/backups is full"])(
  "does not repeat a step after: %s",
  (message) => expect(after(message)).rejects.toThrow(message),
);
