import { appStart } from "./app-start";
import { backup } from "./backup";
import { coldStart } from "./cold-start";
import { compare } from "./compare/main";
import { consolePages } from "./console";
import { cpuWeights } from "./cpu-weights";
import { dns } from "./dns";
import { electedMaster } from "./elected-master";
import { firstLight } from "./first-light";
import { internalAuth } from "./internal-auth";
import { marathon } from "./marathon";
import { marathonScale } from "./marathon-scale";
import { masterFailover } from "./master-failover";
import { mesosScale } from "./mesos-scale";
import { microservices } from "./microservices";
import { monitoring } from "./monitoring";
import { overhead } from "./overhead";
import { benchPlans } from "./plan";
import { planScale } from "./plan-scale";
import { routeLoad } from "./route-load";
import { routes } from "./routes";
import { scaling } from "./scaling";
import { sharedVolume } from "./shared-volume";
import { upgrade } from "./upgrade";
import { volume } from "./volume";

/** Each benchmark prints a table, and returns 1 if a target is missed. */
const benches: Record<string, () => Promise<number>> = {
  "first-light": firstLight,
  "cold-start": coldStart,
  "app-start": appStart,
  backup,
  console: consolePages,
  "cpu-weights": cpuWeights,
  dns,
  "elected-master": electedMaster,
  "image-builds": () => compare(["--rows", "images"]),
  "internal-auth": internalAuth,
  marathon,
  "marathon-scale": marathonScale,
  "master-failover": masterFailover,
  "mesos-scale": mesosScale,
  microservices,
  monitoring,
  overhead,
  plan: benchPlans,
  "plan-scale": planScale,
  "route-load": routeLoad,
  routes,
  scaling,
  upgrade: () => upgrade(),
  "upgrade-baseline": () => upgrade("baseline"),
  "upgrade-current": () => upgrade("current"),
  volume,
  "shared-volume": sharedVolume,
};

async function main(names: readonly string[]): Promise<number> {
  if (names[0] === "compare") return compare(names.slice(1));
  const unknown = names.filter((name) => !benches[name]);
  if (names.length === 0 || unknown.length > 0) {
    const problem = unknown.length > 0 ? `unknown benchmark ${unknown.join(", ")}` : "name a benchmark";
    throw new Error(
      `${problem}: drover bench <one or more of ${Object.keys(benches).join(", ")}>\nTo compare two commits: drover bench compare [<baseline> [<candidate>]]`,
    );
  }
  let code = 0;
  for (const name of names) code = Math.max(code, (await benches[name]?.()) ?? 0);
  return code;
}

main(process.argv.slice(2)).then(
  (code) => {
    process.exitCode = code;
  },
  (error: Error) => {
    process.stderr.write(`\n${error.message}\n`);
    process.exitCode = 1;
  },
);
