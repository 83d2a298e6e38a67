import type { App, HealthCheck } from "@drover/lib/marathon/types";
import { deploymentLabels } from "@drover/lib/routing/other-labels";
import { portLabels } from "@drover/lib/routing/port-labels";
import fc from "fast-check";
import { testApp } from "./marathon";

const oneOf = (words: string) => fc.constantFrom(...words.split(" "));
const joined = (part: fc.Arbitrary<string>, by: string, maxLength: number) =>
  fc.array(part, { minLength: 1, maxLength }).map((parts) => parts.join(by));
const pair = (first: fc.Arbitrary<string>, second: fc.Arbitrary<string>) =>
  fc.tuple(first, second).map((words) => words.join(" "));

/** HAProxy keywords, in mostly invalid combinations. */
const word = fc.oneof(
  oneOf("/api true http tcp 10.0.0.0/8 backend x { } !{ if unless ssl_fc \n \\ \\n shop.example balance roundrobin"),
  oneOf("http-request set-header deny redirect location X-A %[src] %[ acl src path_beg -i option httpchk httplog GET"),
  oneOf("\" ' # $HOME {{ {healthCheckPath} realm:user:$5$salt$abcdefgh \0 ü ,"),
  fc.string({ maxLength: 12 }),
);
const amount = oneOf("0 00 1 256 65536 999999999 -1 -2 0s 1us 5s 24d 25d");
const serverOption = fc.oneof(
  pair(oneOf("rise fall inter fastinter downinter slowstart weight port maxconn error-limit pool-max-conn"), amount),
  fc.constantFrom("observe layer7", "proto h2", "check-ssl", "ssl verify none", "sni status", "sni req.hdr(host)"),
);
/** Ports from a narrow range, to cause collisions, or any port. */
const port = fc.oneof(fc.integer({ min: 9_990, max: 10_300 }), fc.nat(65_535));
/** A segment of a valid Marathon id. It may contain dots or exceed DNS's length limit. */
const segment = fc.oneof(
  { weight: 20, arbitrary: fc.stringMatching(/^[a-z0-9]([.-]?[a-z0-9]){0,8}$/) },
  { weight: 5, arbitrary: oneOf(`0 a a.0 http backend ${"x".repeat(63)} ${"x".repeat(64)}`) },
);

const named = (names: string, value: fc.Arbitrary<string>) => fc.tuple(oneOf(names), value);
const text = joined(word, " ", 6);
const label = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.tuple(fc.constantFrom(...Object.keys(portLabels).map((key) => `HAPROXY_0_${key}`)), text),
  },
  named(`HAPROXY_GROUP HAPROXY_1_VHOST ${deploymentLabels.join(" ")}`, fc.oneof(text, amount)),
  named("HAPROXY_DEPLOYMENT_GROUP HAPROXY_0_VHOST", segment),
  named("HAPROXY_0_PATH HAPROXY_0_HTTP_BACKEND_PROXYPASS_PATH HAPROXY_0_HTTP_BACKEND_REDIR", fc.webPath()),
  named("HAPROXY_0_PORT", port.map(String)),
  named(
    "HAPROXY_0_BACKEND_HEAD",
    pair(fc.constantFrom("timeout client", "timeout server", "balance", "balance uri len"), amount),
  ),
  { weight: 3, arbitrary: named("HAPROXY_0_BACKEND_SERVER_OPTIONS", joined(serverOption, " ", 2)) },
);

/** Apps with an arbitrary id, service port and labels, with or without a health check. */
export function anyApp(check: HealthCheck): fc.Arbitrary<App> {
  return fc
    .tuple(joined(segment, "/", 4), port, fc.array(label, { maxLength: 3 }), fc.subarray([check]))
    .map(([path, servicePort, labels, healthChecks]) =>
      testApp(`/${path}`, servicePort, ["10.0.0.1:31001"], { labels: Object.fromEntries(labels), healthChecks }),
    );
}
