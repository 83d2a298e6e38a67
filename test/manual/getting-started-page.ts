import { expect } from "vitest";
import { leftovers } from "./reader";
import type { ManualStep, Section } from "./script";

const page = "docs/getting-started.md";

/** Runs a command in an interactive shell, and leaves it. */
const inShell = (command: string, prints: RegExp): ManualStep => ({
  answers: () => [[/[#$] $/, `${command}; exit`]],
  prints,
});

const greeting = /Hello from 10\./;

export const gettingStartedPage: Section[] = [
  {
    page,
    heading: "Deploy a Compose file",
    steps: {
      "cat > compose.yaml <<'END'": {},
      "./drover deploy compose.yaml": { prints: "https://shop-web." },
      "curl --insecure https://shop-web.drover.localhost:8443/": { prints: "Served by" },
      "./drover logs shop/web": { prints: "GET / " },
      "./drover remove shop --yes": {},
    },
  },
  {
    page,
    heading: "Deploy an app",
    steps: {
      "cat > hello.json <<'END'": {},
      "./drover deploy hello.json": { prints: /^https:\/\/hello\./m },
      "curl --insecure https://hello.drover.localhost:8443/": { prints: greeting },
      "./drover scale hello 2": { prints: "2 of 2" },
      "./drover logs hello": { prints: /^slave-\d+\/[0-9a-f]{4} \| .*GET \/ /m },
    },
  },
  {
    page,
    heading: "Push your own image",
    before: (reader) => reader.run("mkdir web && printf 'FROM scratch\\nCOPY Dockerfile /\\n' >web/Dockerfile"),
    steps: { "./drover push ./web": { prints: "\ndocker.marathon.mesos:5000/web@sha256:" } },
    after: (reader) => reader.run("docker rmi docker.marathon.mesos:5000/web"),
  },
  {
    page,
    heading: "Use the APIs directly",
    steps: {
      'eval "$(./drover env)"': {},
      "pulumi stack output caCertificate -s local > ca.pem": {},
      "password=$(pulumi stack output credentials --show-secrets -s local | node -p 'JSON.parse(require(\"fs\").readFileSync(0)).password')":
        {},
      'curl --cacert ca.pem -u "admin:$password" https://marathon.drover.localhost:8443/v2/apps/hello/tasks': {
        prints: '"appId":"/hello"',
      },
      "curl --cacert ca.pem https://hello.drover.localhost:8443/": { prints: greeting },
    },
  },
  {
    page,
    heading: "Inspect and clean up",
    steps: {
      "./drover status": {},
      "./drover apps": { prints: /^hello .*https:/m },
      "./drover open": { prints: /^https:/m },
      "./drover exec hello": inShell("cat /usr/share/nginx/html/index.html", greeting),
      "./drover ssh ops100": inShell("hostname", /^ops100$/m),
      "./drover remove hello": {},
      "./drover down": { prints: "destroyed" },
    },
    async after() {
      expect(
        [await leftovers("container", "--all"), await leftovers("volume"), await leftovers("network")].flat(),
      ).toEqual([]);
    },
  },
];
