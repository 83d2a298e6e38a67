import { docker } from "@drover/lib/test/image";
import { expect, it } from "vitest";
import { placingScript } from "./service-files";

it("gives a service its files and root-owned data, and removes obsolete files", async () => {
  const content = "it's $(secret)\n\\n";
  const given = (file: string, owner: string) =>
    placingScript({ home: "/c/s", uploads: [{ file, content, permissions: "0600" }], folders: ["/data"], owner });
  const script = [
    given("/former", "0:0"),
    "touch /data/log; ln -s /etc/passwd /data/link",
    given("/a b/key", "7:7"),
    "stat -c '%n %u %a' /c/s /c/s/*/key /data/log /etc/passwd; ls /c/s; cat /c/s/*/key",
  ].join("\n");
  expect(await docker("run", "--rm", "--network=none", "debian:bookworm-slim", "sh", "-c", script)).toBe(
    ["/c/s 0 700", "/c/s/a b/key 7 600", "/data/log 7 644", "/etc/passwd 0 644", "a b", content].join("\n"),
  );
}, 60_000);
