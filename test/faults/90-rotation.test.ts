import { it } from "vitest";
import { rotateAll } from "./support/rotation";
import { underFault } from "./support/under-fault";

it(
  "rotates all secrets in three steps, one of them interrupted; the old ones work until the last",
  { timeout: 3_600_000 },
  () => underFault({ keepsTasks: true, inject: rotateAll }),
);
