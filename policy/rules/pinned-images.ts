import type { Environment } from "../../stacks/environment";
import { containersOf } from "../model/container";
import { machineOf } from "../model/machine";
import { text } from "../resource";
import type { ResourceRule } from "../rule";

/** A digest is immutable. Drover's own images are tagged with a digest of their sources. */
const byDigest = /@sha256:[0-9a-f]{64}$/;
const builtHere = /(^|\/)drover(-[a-z0-9-]+)?\/[a-z0-9-]+:[0-9a-f]{12}$/;
/** An exact tag begins with a version of at least two numbers. */
const byVersion = /:v?\d+\.\d+[A-Za-z0-9._-]*$/;

/** Why the reference may point to another image later, and the fix; undefined if it is pinned. */
function pinningProblem(image: string, { purpose, policy }: Environment): string | undefined {
  if (byDigest.test(image) || builtHere.test(image)) return undefined;
  if (!byVersion.test(image)) return "is not pinned: name a digest or an exact version";
  if (purpose !== "production" || policy.imagesByTag.includes(image)) return undefined;
  return "has only a tag, which can be moved: in production add its digest (@sha256:…), or list it in drover:policy.imagesByTag";
}

/** A recreated machine must run the same software. */
export const pinnedImages: ResourceRule = {
  name: "pinned-images",
  description:
    "Every image is named by digest or built from this repository; outside production an exact version will do.",
  level: "mandatory",
  resource(resource, { environment }) {
    const { inputs, name } = resource;
    const floating = machineOf(resource, environment)?.imageVersion === "latest";
    const remote = resource.type === "docker:index/remoteImage:RemoteImage" ? [text(inputs.name)] : [];
    const images = [...containersOf(resource, environment).map(({ image }) => image), ...remote];
    return [
      ...(floating ? [`${name} starts from the latest machine image: name its exact version`] : []),
      ...images.flatMap((image) => {
        const problem = image === undefined ? undefined : pinningProblem(image, environment);
        return problem ? [`image ${image} of ${name} ${problem}`] : [];
      }),
    ];
  },
};
