import { expect, it } from "vitest";
import { environmentOf } from "../environment";

it.each([
  ["logForwarding", { url: "logs.example.org:514" }, /logForwarding.url.*tls:\/\/, tcp:\/\/ or udp:\/\//],
  ["logForwarding", { url: 'tcp://a" File="x:514' }, /logForwarding.url/],
  ["logForwarding", { url: "udp://logs:70000" }, /logForwarding.url/],
  ["logForwarding", { url: "tls://logs:6514", caCertificate: "ca.pem" }, /a certificate in PEM/],
  ["retention", { registryDays: 0 }, /retention.registryDays.*more than 0 days/],
  ["retention", { registryTags: 0 }, /retention.registryTags.*at least 1/],
])("rejects %s: %j", (key, value, message) => {
  expect(() => environmentOf("test", { [`drover:${key}`]: JSON.stringify(value) })).toThrow(message);
});
