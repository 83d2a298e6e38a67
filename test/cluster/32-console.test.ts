import { expect, it, onTestFinished } from "vitest";
import { startBrowser } from "../../services/console/test/browser";
import {
  breakApp,
  createApp,
  logIn,
  newVisitor,
  removeApp,
  rollBack,
  scaleApp,
  settled,
} from "../../services/console/test/steps";
import { LocalCluster } from "./support/local";
import { ensure, until } from "./support/until";

const name = "of-console";

it("the console creates, scales, rolls back and removes an app", async () => {
  const { frontDoor: endpoint, outputs } = await LocalCluster.running();
  const browser = await startBrowser();
  onTestFinished(async () => {
    await browser.close();
    await endpoint.request("marathon", `/v2/apps/${name}?force=true`, { method: "DELETE", password: true });
    await until(`the end of ${name}'s tasks`, 60, async () => {
      const { tasks } = await endpoint.marathon<{ tasks: { appId: string }[] }>("/v2/tasks");
      const deployments = await endpoint.marathon<unknown[]>("/v2/deployments");
      ensure(!JSON.stringify([tasks, deployments]).includes(name), deployments);
      return true;
    });
  });
  const page = await newVisitor(browser, outputs.endpoints.frontDoor ?? "");
  await logIn(page, outputs.credentials);
  await page.getByRole("heading", { name: "Cluster is healthy" }).waitFor();
  await page.getByRole("row", { name: /^ZooKeeper 3 of 3 up ops\d+$/ }).waitFor();
  await page.getByRole("row", { name: "Ingress proxy 3 of 3 up" }).waitFor();

  await createApp(page, {
    Name: name,
    Image: "nginx:latest",
    Command: "exec nginx -g 'daemon off;'",
    Port: "80",
    "Health check": "/",
  });
  await settled(page, "1 of 1 healthy");
  await scaleApp(page, 2, "healthy");

  await until(`${name} behind the load balancer`, 60, async () => {
    const answer = await endpoint.request(name, "/?for-the-log");
    ensure(answer.status === 200, answer);
    return true;
  });
  await page.getByRole("log").getByText("GET /?for-the-log").first().waitFor();

  await page.getByRole("table", { name: "instances" }).getByRole("link").last().click();
  await page
    .getByRole("region", { name: "Timeline" })
    .getByText(/^Pulling the image nginx.* for [\d.]+ s$/)
    .waitFor();
  await page.getByRole("meter", { name: "Memory use" }).waitFor();
  await page.getByRole("table", { name: "files" }).getByRole("button", { name: "stdout", exact: true }).waitFor();
  await page.getByRole("link", { name, exact: true }).click();

  await page.getByRole("button", { name: "Edit", exact: true }).click();
  await breakApp(page);
  await rollBack(page);
  await settled(page, "2 of 2 healthy");

  await page.getByRole("link", { name: "Routes" }).click();
  const route = page.getByRole("table", { name: "routes" }).getByRole("row", { name });
  expect(await route.textContent()).toContain(endpoint.host(name));
  await route.getByRole("link", { name, exact: true }).click();
  await removeApp(page);
});
