import { expect, it } from "vitest";
import { SshError } from "./ssh-connection";
import { classify, HostRefused, HostUnreachable } from "./unreachable";

const closed = "kex_exchange_identification: Connection closed by remote host";

const classified = (stderr: string) => classify(new SshError(stderr, 255, stderr), "ssh://drover@ops100", true, 6_000);

it.each([
  "drover@ops100: Permission denied (publickey).",
  closed,
  "kex_exchange_identification: read: Connection reset by peer\r\nConnection reset by 10.0.0.10 port 22",
  `${closed}\r\n${closed}\r\nConnection closed by UNKNOWN port 65535`,
])("a machine that answers with %j exists", (stderr) => {
  expect(classified(stderr)).toBeInstanceOf(HostRefused);
});

it.each([
  "ssh: connect to host ops100 port 22: Connection refused",
  "Connection timed out during banner exchange",
  `stdio forwarding failed\r\n${closed}\r\nConnection closed by UNKNOWN port 65535`,
])("a machine is unreachable after %j", (stderr) => {
  expect(classified(stderr)).toBeInstanceOf(HostUnreachable);
});
