import { expect, it } from "vitest";
import { type NamedVolume, namedVolumesIn } from "./docker-volumes";

it.each<[string[], NamedVolume[]]>([
  [["volume Data:/data:rw", "volume-driver rexray"], [{ name: "data", driver: "rexray" }]],
  [["volume-driver local", "volume-driver drover", "volume data:/data"], [{ name: "data", driver: "drover" }]],
  [["volume data:/data"], [{ name: "data" }]],
  [['mount "src=data",dst=/data,volume-driver=drover'], [{ name: "data", driver: "drover" }]],
  [["mount type=volume,source=data,target=/data", "volume-driver drover"], [{ name: "data" }]],
  [["volume-driver drover", "volume /anonymous", "volume /host:/data", "volume ./here:/data", "label a:b"], []],
  [["mount type=bind,source=data,target=/data", "mount target=/anonymous"], []],
])("finds the named volumes in %j", (lines, expected) => {
  const parameters = lines.map((line) => line.split(" ")).map(([key = "", value = ""]) => ({ key, value }));
  expect(namedVolumesIn(parameters)).toEqual(expected);
});
