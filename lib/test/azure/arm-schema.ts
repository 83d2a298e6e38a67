import type { CompositeMapper, DictionaryMapper, EnumMapper, Mapper, SequenceMapper } from "@azure/core-client";

/** What a JSON value is checked with. */
export interface Schema {
  /** An SDK's models by class name. */
  models: Readonly<Record<string, unknown>>;
  /** The values of open enums by `Model.property`. The SDKs' models describe those only as strings. */
  enums: Readonly<Record<string, object>>;
  isRequest: boolean;
}

const primitives: Readonly<Record<string, (value: unknown) => boolean>> = {
  String: (value) => typeof value === "string",
  Number: (value) => typeof value === "number",
  Boolean: (value) => typeof value === "boolean",
  DateTime: (value) => typeof value === "string" && !Number.isNaN(Date.parse(value)),
  any: () => true,
};

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Checks a value strictly against an SDK's model. The SDK itself ignores unknown properties and most wrong types. */
export function schemaProblems(value: unknown, mapper: Mapper, schema: Schema, at: string): string[] {
  const unless = (ok: boolean, expected: string) => (ok ? [] : [`${at}: ${JSON.stringify(value)} is not ${expected}`]);
  switch (mapper.type.name) {
    case "Composite":
      return isObject(value) ? modelProblems(value, mapper as CompositeMapper, schema, at) : unless(false, "an object");
    case "Sequence": {
      const { element } = (mapper as SequenceMapper).type;
      if (!Array.isArray(value)) return unless(false, "an array");
      return value.flatMap((item, i) => schemaProblems(item, element, schema, `${at}[${i}]`));
    }
    case "Dictionary": {
      const { value: element } = (mapper as DictionaryMapper).type;
      if (!isObject(value)) return unless(false, "an object");
      return Object.entries(value).flatMap(([key, item]) => schemaProblems(item, element, schema, `${at}.${key}`));
    }
    case "Enum": {
      const { allowedValues } = (mapper as EnumMapper).type;
      return unless(allowedValues.includes(value), `one of ${allowedValues.join(", ")}`);
    }
  }
  const isValid = primitives[mapper.type.name];
  if (!isValid) throw new Error(`${at}: the type ${mapper.type.name} is not supported`);
  const { Pattern, MinLength = 0, MaxLength = Number.POSITIVE_INFINITY } = mapper.constraints ?? {};
  const text = String(value);
  return [
    ...unless(isValid(value), `a ${mapper.type.name}`),
    ...unless(!mapper.isConstant || value === mapper.defaultValue, String(mapper.defaultValue)),
    ...unless(Pattern?.test(text) ?? true, `like ${Pattern}`),
    ...unless(text.length >= MinLength && text.length <= MaxLength, `${MinLength} to ${MaxLength} characters long`),
  ];
}

function modelProblems(value: Record<string, unknown>, { type }: CompositeMapper, schema: Schema, at: string) {
  const { modelProperties = {} } = type.modelProperties
    ? type
    : (schema.models[type.className ?? ""] as CompositeMapper).type;
  // The SDKs flatten nested objects: a property's name is a path, such as `properties.diskSizeGB`.
  const byPath = new Map(Object.values(modelProperties).map((mapper) => [mapper.serializedName ?? "", mapper]));
  const check = (object: Record<string, unknown>, prefix: string): string[] => [
    ...[...byPath]
      .filter(([path, { required }]) => required && path.startsWith(prefix))
      .map(([path]) => path.slice(prefix.length))
      .filter((key) => !key.includes(".") && object[key] === undefined)
      .map((key) => `${at}.${prefix}${key} is required`),
    ...Object.entries(object).flatMap(([key, item]) => {
      const path = prefix + key;
      const mapper = byPath.get(path);
      if (item === undefined) return [];
      if (!mapper) {
        const isParent = isObject(item) && [...byPath.keys()].some((other) => other.startsWith(`${path}.`));
        return isParent ? check(item, `${path}.`) : [`${at}.${path} is not in the model ${type.className}`];
      }
      if (schema.isRequest && mapper.readOnly) return [`${at}.${path} is read-only`];
      const known = schema.enums[`${type.className}.${path}`];
      const closed: Mapper | undefined = known && { type: { name: "Enum", allowedValues: Object.values(known) } };
      return schemaProblems(item, closed ?? mapper, schema, `${at}.${path}`);
    }),
  ];
  return check(value, "");
}
