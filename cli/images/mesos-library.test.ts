import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { testFolder } from "../host/test/other-hosts";

it("reads a saved copy of the egg instead of an index, and verifies it", async () => {
  const cache = testFolder();
  vi.stubEnv("DROVER_CACHE_DIR", cache);
  vi.stubEnv("PIP_NO_INDEX", "1");
  const egg = join(cache, "mesos.scheduler-1.11.0.egg");
  writeFileSync(egg, "another file");
  const { mesosLibrary } = await import("./mesos-library");
  await expect(mesosLibrary.fetch(() => {})).rejects.toThrow(`${egg} is not the published file`);
});
