import { differences } from "@drover/lib/definitions/diff";
import { withoutState } from "@drover/lib/definitions/exported";
import { isFields } from "@drover/lib/definitions/problem";
import { HttpError, json } from "@drover/lib/http/reply";
import type { Router } from "@drover/lib/http/router";
import { serviceVersion, serviceVersions } from "@drover/lib/marathon/change-service";
import type { MarathonClient } from "@drover/lib/marathon/client";
import { findService } from "@drover/lib/marathon/read-services";

/** Adds the routes that validate and compare definitions. The validators are loaded on first use, to save memory. */
export function addDefinitionRoutes(router: Router, marathon: MarathonClient): void {
  router
    .on("POST", "/api/check-app", async (context) => {
      const { checkApp } = await import("./app-check");
      return json(await checkApp(await context.json(), marathon));
    })
    .on("POST", "/api/read-definition", async (context) => {
      const body = await context.json();
      const { kind, text } = isFields(body) ? body : {};
      if ((kind !== "app" && kind !== "pod" && kind !== "job") || typeof text !== "string")
        throw new HttpError(400, 'Expected {"kind": "app", "pod" or "job", "text": "…"}.');
      const { readDefinition } = await import("./read-definition");
      return json(await readDefinition(kind, text, marathon));
    })
    .on("GET", "/api/diff/*id", async ({ params: { id = "" }, query }) => {
      const service = await findService(marathon, `/${id}`);
      if (!service) throw new HttpError(404, `App ${id} does not exist.`);
      const versions = await serviceVersions(marathon, service);
      const read = async (parameter: string) => {
        const version = query.get(parameter) ?? "";
        if (!versions.includes(version)) throw new HttpError(404, `App ${id} has no version '${version}'.`);
        return withoutState(service.pod ? "pod" : "app", await serviceVersion(marathon, service, version));
      };
      return json(differences(await read("from"), await read("to")));
    });
}
