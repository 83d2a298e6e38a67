import { expect, it } from "vitest";
import { environmentOf } from "./environment";

const least = { "drover:cloud": "docker", "drover:slaves": "1" };

it.each([
  ["chronos", '{"placement":"marathon"}'],
  ["images", '{"marathon":"example.org/marathon:2"}'],
  ["frameworks", '{"chronos":{}}'],
])("%s %s is rejected only with internal authentication", (key, value) => {
  const config = { ...least, [`drover:${key}`]: value };
  expect(environmentOf("test", config).internalAuth).toBe(false);
  expect(() => environmentOf("test", { ...config, "drover:internalAuth": "true" })).toThrow(`drover:${key}`);
});
