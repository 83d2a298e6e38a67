import { json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { featureDisabled, invalidObject } from "@drover/lib/marathon/model/api-error";
import type { AppRequestRules } from "@drover/lib/marathon/model/app-request";
import { checkShape, parseJsonBody } from "@drover/lib/marathon/model/json-shape";
import { seal } from "@drover/lib/sealed-secret";
import * as z from "zod";

const secretSchema = z.object({ value: z.string().min(1) });

/** `POST /v2/secrets` seals a value for use in definitions. Nothing is stored, and only tasks see the plaintext. */
export function addSecretRoutes(router: Router, { secretsKey }: AppRequestRules): void {
  router.on("POST", "/v2/secrets", async (context) => {
    if (secretsKey === undefined) throw invalidObject([featureDisabled("/", "secrets")]);
    const { value } = checkShape(secretSchema, parseJsonBody(await context.body()));
    return json({ source: seal(secretsKey, value) });
  });
}
