import { useState } from "preact/hooks";
import { call } from "../api";
import { DefinitionEditor } from "../components/definition-editor";
import { PageHeader } from "../components/page-parts";
import { linkToApp } from "../route";
import { AppForm } from "./app-form";
import { example, formDefinition } from "./form-fields";

/** Creates an app from a form or from a Marathon definition. */
export function NewAppPage() {
  const [values, setValues] = useState(example);
  const [isText, setIsText] = useState(false);
  const create = async (definition: object) => {
    const { id } = await call<{ id: string }>("POST", "apps", definition);
    location.hash = linkToApp(id);
  };
  return (
    <>
      <PageHeader title="New app">
        <button type="button" onClick={() => setIsText(!isText)}>
          {isText ? "Discard and use the form" : "Edit as JSON or YAML"}
        </button>
      </PageHeader>
      {isText ? (
        <DefinitionEditor
          kind="app"
          initial={JSON.stringify(formDefinition(values), null, 2)}
          button="Create app"
          submit={create}
          done="App created."
        />
      ) : (
        <AppForm
          values={values}
          onChange={(changed) => setValues((known) => ({ ...known, ...changed }))}
          submit={create}
        />
      )}
    </>
  );
}
