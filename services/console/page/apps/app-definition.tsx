import type { Service } from "@drover/lib/marathon/services";
import type { DeploymentResult } from "@drover/lib/marathon/types";
import { useState } from "preact/hooks";
import { definitionOf } from "../../definition";
import { call, idPath } from "../api";
import { DefinitionEditor } from "../components/definition-editor";
import { DefinitionView } from "../components/definition-view";
import { Section } from "../components/page-parts";

/** Shows and edits an app's definition. The editor keeps the version that it opened, so that no typing is lost. */
export function AppDefinition({ app }: { app: Service }) {
  const kind = app.pod ? "pod" : "app";
  const textOf = (service: Service) => definitionOf(kind, service.pod?.spec ?? service);
  const [edited, setEdited] = useState<Service>();
  const [deployed, setDeployed] = useState<string>();
  const deploy = async (definition: object) => {
    const { version } = await call<DeploymentResult>("PUT", `apps/${idPath(app.id)}`, definition);
    setDeployed(version);
  };
  return (
    <Section title="Definition">
      {edited && ![edited.version, deployed].includes(app.version) && (
        <p class="hint">
          The {kind} has changed since you opened the editor.{" "}
          <button type="button" class="link" onClick={() => setEdited(app)}>
            Load the current version
          </button>
        </p>
      )}
      {edited ? (
        <DefinitionEditor
          key={edited.version}
          kind={kind}
          initial={textOf(edited)}
          button="Deploy"
          submit={deploy}
          done="Deployment started."
          onClose={() => setEdited(undefined)}
        />
      ) : (
        <DefinitionView text={textOf(app)} onEdit={() => setEdited(app)} />
      )}
    </Section>
  );
}
