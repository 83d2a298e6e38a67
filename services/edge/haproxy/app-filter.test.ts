import { expect, it } from "vitest";
import { readApp } from "../routes/read-app";
import { render } from "../routes/render";
import { routeTable } from "../routes/route-table";
import { testApp } from "../test/marathon";
import { AppFilter } from "./app-filter";

const options = { domain: "c.example", serves: () => true, addressOf: () => undefined, wasUsable: () => true };

/** A filter whose mock HAProxy rejects `weight 13`. */
const newFilter = () =>
  new AppFilter(async (apps) => (apps.some((app) => render(app).sections.includes("weight 13")) ? "13" : undefined));

/** A deployment group of one app for each weight, the oldest first. */
function group(...weights: number[]) {
  const apps = weights.map((weight, n) => {
    const labels = {
      ...{ HAPROXY_DEPLOYMENT_GROUP: "shop", HAPROXY_DEPLOYMENT_STARTED_AT: `202${n}` },
      HAPROXY_0_BACKEND_SERVER_OPTIONS: `weight ${weight}`,
    };
    return readApp(testApp(`/shop-${n}`, 10_001 + n, [`10.0.0.${n}:31000`], { labels }), options);
  });
  return routeTable(apps, { first: 10_000, last: 20_000 }).apps;
}

it("serves an app again once its servers' options are corrected", async () => {
  const filter = newFilter();
  expect((await filter.accepted(group(13))).apps).toEqual([]);
  expect(await filter.accepted(group(12))).toEqual({ apps: group(12), problems: [] });
});

it("excludes a group's new app that HAProxy rejects, and keeps the old app's servers", async () => {
  const filter = newFilter();
  for (const { apps, problems } of [await filter.accepted(group(50, 13)), filter.known(group(50, 13))]) {
    expect(apps[0]?.backends[0]?.servers).toMatchObject([{ options: "weight 50" }]);
    expect(problems).toEqual([{ appId: "/shop-1", message: "not served: 13", isServed: false }]);
  }
});
