import { appAddress } from "@drover/lib/marathon/app-address";
import { expect, it } from "vitest";
import { anApp } from "../test/app";

it.each([
  ["https://web.test:8443", {}],
  ["https://web.prod.test:8443", { id: "/prod/web" }],
  ["port 10000 of every slave", { labels: { HAPROXY_0_MODE: "tcp" } }],
  ["port 10000 of every slave", { labels: { HAPROXY_GROUP: "internal" } }],
  [undefined, { container: undefined }],
])("an app's address is %s", (address, changes) => {
  expect(appAddress(anApp(changes), "https://test:8443")).toBe(address);
});
