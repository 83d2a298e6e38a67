import { expect, it, vi } from "vitest";
import { hostImage, type LocalSetUp } from "../../components/local-setup";
import { previousHostImages, resolveHostImages } from "./host-images";

const ids: Record<string, string> = { "m:1": "a", "m:2": "a", "m:3": "b", "h:1": "c", "h:2": "d" };

vi.mock("../host/exec", () => ({
  tryExec: async (_: string, args: string[]) => {
    const found = args.slice(-2).map((tag) => ids[tag]);
    return found.includes(undefined) ? undefined : `${found.join("\n")}\n`;
  },
}));

const unbuilt = (previous: object, machine: string) =>
  ({ images: { machine, haproxy: "h:2" }, hostImages: previousHostImages(previous) }) as LocalSetUp;

async function built(previous: object, machine: string): Promise<LocalSetUp> {
  const setUp = unbuilt(previous, machine);
  return { ...setUp, hostImages: await resolveHostImages(setUp) };
}

const released = { images: { machine: "m:1", haproxy: "h:1" } };

it("keeps a tag while it names the same image, and follows a changed image", async () => {
  const upgraded = await built(released, "m:2");
  expect([hostImage("machine", upgraded), hostImage("haproxy", upgraded)]).toEqual(["m:1", "h:2"]);
  expect(hostImage("machine", await built(upgraded, "m:2"))).toBe("m:1");
  expect(hostImage("machine", await built(upgraded, "m:3"))).toBe("m:3");
});

it("uses the new tag when there was no earlier one, or it was removed", async () => {
  expect(hostImage("machine", await built({}, "m:2"))).toBe("m:2");
  expect(hostImage("machine", await built({ images: { machine: "m:0" } }, "m:2"))).toBe("m:2");
});

it("previews an unbuilt image as a change, and remembers the earlier tag for the update", async () => {
  const previewed = unbuilt(released, "m:2");
  expect(hostImage("machine", previewed)).toBe("m:2");
  expect(hostImage("machine", await built(previewed, "m:2"))).toBe("m:1");
});
