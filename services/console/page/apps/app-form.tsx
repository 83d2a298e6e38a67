import { Outcome, useAction } from "../components/action";
import { useValidation } from "../components/validation";
import { type FormValues, fields, formDefinition } from "./form-fields";

interface AppFormProps {
  values: FormValues;
  onChange: (changed: FormValues) => void;
  submit: (definition: object) => Promise<unknown>;
}

/** The common settings of an app. Each error appears below its field. */
export function AppForm({ values, onChange, submit }: AppFormProps) {
  const action = useAction();
  const { errors, read } = useValidation("app", JSON.stringify(formDefinition(values)));
  const errorsOf = (name: string | undefined) =>
    errors
      .filter(({ field = "" }) => fields.find(({ path }) => field.startsWith(path))?.name === name)
      .map(({ message }) => message)
      .join(", ");
  const onSubmit = (event: Event) => {
    event.preventDefault();
    void action.run(async () => submit(await read()), "App created.");
  };
  return (
    <form class="fields card" onSubmit={onSubmit}>
      {fields.map(({ name, label, ...field }) => (
        <p key={name}>
          <label for={name}>{label}</label>
          <input
            id={name}
            aria-invalid={errorsOf(name) !== ""}
            aria-describedby={`about-${name}`}
            spellcheck={false}
            autocapitalize="off"
            value={values[name] ?? ""}
            onInput={({ currentTarget }) => onChange({ [name]: currentTarget.value })}
          />
          <small id={`about-${name}`} class={errorsOf(name) && "bad"} aria-live="polite">
            {errorsOf(name) || ("hint" in field && field.hint)}
          </small>
        </p>
      ))}
      <p class="error" aria-live="polite">
        {errorsOf(undefined)}
      </p>
      <button type="submit" class="primary" disabled={action.isRunning}>
        Create app
      </button>
      <Outcome action={action} />
    </form>
  );
}
