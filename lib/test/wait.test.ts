import { expect, it } from "vitest";
import { waitFor } from "./wait";

it("names what it waited for when a check never returns", async () => {
  const hangs = () => new Promise<boolean>(() => {});
  await expect(waitFor("the agent", hangs, 50)).rejects.toThrow("timed out after 50 ms waiting for the agent");
});
