import { beforeEach, expect, it, vi } from "vitest";
import { program } from "../program";
import { setUp, setUpImages } from "../setup";

vi.mock("../setup");
beforeEach(() => {
  vi.clearAllMocks();
});

const drover = (line: string) => program().parseAsync(line.split(" "), { from: "user" });

it.each(["setup -e ci", "setup --environment ci", "setup --for ci", "-e ci setup"])(
  "`%s` builds the images of that environment",
  async (line) => {
    await drover(line);
    expect(setUpImages).toHaveBeenCalledWith(expect.objectContaining({ name: "ci" }));
    expect(setUp).not.toHaveBeenCalled();
  },
);

it.each(["setup --for ci -e local", "-e local setup --for ci"])("`%s` is rejected", async (line) => {
  await expect(drover(line)).rejects.toThrow("more than one environment is named");
  expect(setUpImages).not.toHaveBeenCalled();
});

it("`setup` builds all images, whatever the default environment is", async () => {
  vi.stubEnv("DROVER_ENV", "ci");
  await drover("setup").finally(() => vi.unstubAllEnvs());
  expect(setUp).toHaveBeenCalled();
  expect(setUpImages).not.toHaveBeenCalled();
});
