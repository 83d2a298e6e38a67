import { expect, it } from "vitest";
import { renderOverwritten } from "./render-plan";

it("overwritten image tags are listed before files, up to a limit", () => {
  const files = ["a", "b", "docker/docker/registry/v2/repositories/shop/web/_manifests/tags/latest/current/link"];
  expect(renderOverwritten(files, 2)).toMatch(
    /:\n {2}image shop\/web:latest\n {2}a\n {2}and 1 more; --dry-run lists all\n$/,
  );
  expect(renderOverwritten([], 2)).toBe("");
});
