import { ensureBaseImage } from "../cli/images/base-image";
import { setUp } from "../cli/setup";
import { say } from "../cli/terminal/progress";
import { Checkout } from "../test/upgrade/support/checkout";
import { forgetImages } from "./cold-start";
import { computer } from "./computer";
import { type Measured, missesTarget, renderTable } from "./table";

const baseline = "b46b9ed6";
const targetRatio = 0.6;

/** Set-up without an environment would add PostGIS to the project. */
const forLocal = ["--for", "local"];

/** How long set-up takes to build the images of `local` and fill the image store. */
async function buildSeconds(name: string, checkout: Checkout): Promise<number> {
  await forgetImages();
  await ensureBaseImage(say);
  say(`bench: building the images of ${name}`);
  const started = performance.now();
  await checkout.npm("setup", forLocal, { showsProgress: true });
  return (performance.now() - started) / 1000;
}

/**
 * Compares the image builds of a cold start with those of an earlier release. Downloads are cached for both.
 * It removes Drover's images from the host, so no cluster may be running.
 */
export async function imageBuilds(): Promise<number> {
  await setUp();
  const [old, current] = [await Checkout.temporary(baseline), await Checkout.temporary(baseline)];
  try {
    await current.pull();
    // Set-up's other steps are not measured.
    for (const checkout of [old, current]) await checkout.npm("setup", forLocal);
    const before = await buildSeconds(baseline, old);
    const now = await buildSeconds("this checkout", current);
    const rows: Measured[] = [
      { what: "image builds, cold", unit: "s", drover: now },
      { what: `  ${baseline}`, unit: "s", drover: before },
      { what: "  ratio", unit: "times", drover: now / before, limit: targetRatio },
    ];
    process.stdout.write(`\n${computer()}\n\n${renderTable(rows)}`);
    return rows.some(missesTarget) ? 1 : 0;
  } finally {
    for (const checkout of [old, current]) await checkout.remove();
  }
}
