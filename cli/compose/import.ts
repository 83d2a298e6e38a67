import { type ComposeApp, convertCompose, withEnv } from "@drover/lib/compose/convert";
import { wantedImage } from "@drover/lib/compose/images";
import { serviceLabel } from "@drover/lib/compose/labels";
import type { Loaded } from "@drover/lib/compose/load";
import type { Fields } from "@drover/lib/definitions/problem";
import { nameOf } from "@drover/lib/definitions/workloads";
import { shellCommand } from "@drover/lib/ssh/shell";
import { inRegistry } from "../../components/apps/app-folder";
import { predict } from "../apps/complete";
import { type Converted, defaultRules } from "../import/convert";
import { buildOptions, resolveImages } from "./images";

/** Converts a project without a cluster, and builds nothing. @returns one entry for each service, and general messages */
export async function importProject(
  loaded: Loaded,
): Promise<{ converted: Converted[]; notes: string[]; errors: string[] }> {
  const found = await resolveImages(loaded, { hasExamples: false, builds: false });
  const images = Object.fromEntries(Object.entries(found).filter(([, { config }]) => config));
  const { apps, findings } = convertCompose(loaded, { registry: inRegistry, images });
  const general = (lines: string[]): string[] => lines.filter((line) => findings.serviceOf(line) === undefined);
  const errors = general(findings.errors);
  const converted = apps.map((app): Converted => {
    const service = String(Object(app.value.labels)[serviceLabel]);
    const own = (lines: string[]): string[] => lines.filter((line) => findings.serviceOf(line) === service);
    // A problem of a volume or a secret leaves no service as it was meant.
    const rejected = [...own(findings.errors), ...errors, ...predict(app, undefined, defaultRules).errors];
    const report = {
      kind: app.kind,
      id: app.id,
      file: `${rejected.length > 0 ? "unsupported/" : ""}${nameOf(app).replace("/", "_")}.json`,
      rewritten: own(findings.notes),
      warnings: [...own(findings.warnings), ...stepsByHand(loaded, service, app)],
      errors: rejected,
    };
    return { report, value: withPlaceholders(app) };
  });
  const notes = [
    ...general(findings.notes).map((line) => `note: ${line}`),
    ...general(findings.warnings).map((line) => `warning: ${line}`),
  ];
  return { converted, notes, errors };
}

/** What `drover deploy` does for a Compose file, but not for a definition. */
function stepsByHand(loaded: Loaded, service: string, { secrets }: ComposeApp): string[] {
  const steps = Object.entries(secrets).map(
    ([name, { origin }]) => `secrets.${name}.source: replace it with what drover secrets seal prints for ${origin}`,
  );
  const { key, build } = wantedImage(loaded.project, service);
  if (!build) return steps;
  const command = shellCommand(["docker", "build", ...buildOptions(loaded, build).flags, "--tag", key, build.context]);
  return [...steps, `container.docker.image: build and push it first: ${command} && drover push ${key}`];
}

/** Marathon rejects these until the user has sealed the values. */
function withPlaceholders({ value, secrets }: ComposeApp): Fields {
  const entries = Object.entries(secrets);
  if (entries.length === 0) return value;
  return {
    ...withEnv(value, Object.fromEntries(entries.map(([name]) => [name, { secret: name }]))),
    secrets: Object.fromEntries(entries.map(([name, { origin }]) => [name, { source: `<seal ${origin}>` }])),
  };
}
