import { expect, it } from "vitest";
import { parseZookeeperUrl } from "./url";

it("parses servers, path and credentials", () => {
  expect(parseZookeeperUrl("zk://me:p@ss:w@a:2181,10.0.0.2:2182/mesos/prod/")).toEqual({
    servers: ["a:2181", "10.0.0.2:2182"],
    path: "/mesos/prod",
    credentials: [{ user: "me", password: "p@ss:w" }],
  });
  expect(parseZookeeperUrl("zk://a")).toEqual({ servers: ["a:2181"], path: "/" });
});

it.each([
  ["http://a:2181/x", /zk:\/\//],
  ["zk://a:99999/x", /a:99999/],
  ["zk://a b:1/x", /server/],
  ["zk://secret@a:1/x", /user:password/],
  ["zk://a:1/x/../y", /must not contain/],
])("rejects %s", (url, message) => {
  expect(() => parseZookeeperUrl(url)).toThrow(message);
});

it("omits the password from errors", () => {
  expect(() => parseZookeeperUrl("zk://me:hush@a:0/x")).toThrow(/^(?!.*hush)/);
});
