// `import` would first scan the whole compiler for its exports.
import ts = require("typescript");

import * as z from "zod";
import { configuration } from "../../stacks/schema";

/** The part of JSON Schema that the configuration uses. */
export interface Schema {
  type?: string | string[];
  description?: string;
  default?: unknown;
  enum?: string[];
  minimum?: number;
  maximum?: number;
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | false;
  propertyNames?: Schema;
  items?: Schema;
}

/** Copies each property's doc comment from the TypeScript type into the schema. */
function describe(schema: Schema, type: ts.Type, checker: ts.TypeChecker): void {
  const present = type.getNonNullableType();
  for (const [name, property] of Object.entries(schema.properties ?? {})) {
    const symbol = present.getProperty(name);
    if (!symbol) throw new Error(`the type Configuration has no property ${name}`);
    property.description = ts.displayPartsToString(symbol.getDocumentationComment(checker)).replaceAll("\n", " ");
    describe(property, checker.getTypeOfSymbol(symbol), checker);
  }
  if (!schema.additionalProperties) return;
  const [first] = present.getProperties();
  const value = present.getStringIndexType() ?? (first && checker.getTypeOfSymbol(first));
  if (value) describe(schema.additionalProperties, value, checker);
}

/** The configuration as JSON Schema, with the doc comments of stacks/ as descriptions. */
export function describedSettings(): Schema {
  const file = "stacks/schema.ts";
  const program = ts.createProgram([file], {
    strict: true,
    types: [],
    lib: ["lib.es2023.d.ts"],
    module: ts.ModuleKind.Preserve,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
  });
  const checker = program.getTypeChecker();
  const alias = program.getSourceFile(file)?.statements.find(ts.isTypeAliasDeclaration);
  if (!alias) throw new Error(`${file} declares no type`);
  // Cloned, because zod reuses one object for a schema that several keys share.
  const schema: Schema = JSON.parse(JSON.stringify(z.toJSONSchema(configuration, { io: "input", target: "draft-7" })));
  describe(schema, checker.getTypeAtLocation(alias), checker);
  return schema;
}

/** Every setting with its dotted path. A map's keys are shown as `<name>`. */
export function flatten(schema: Schema, prefix = ""): { path: string; setting: Schema; isRequired: boolean }[] {
  const own = Object.entries(schema.properties ?? {}).flatMap(([name, setting]) => [
    { path: prefix + name, setting, isRequired: schema.required?.includes(name) ?? false },
    ...flatten(setting, `${prefix}${name}.`),
  ]);
  return schema.additionalProperties ? flatten(schema.additionalProperties, `${prefix}<name>.`) : own;
}

/** Widens types to the spellings that files may use: quoted numbers, numbers for text, and `{ secure: … }`. */
function asWritten(schema: Schema): Schema {
  const { type, properties, additionalProperties, items } = schema;
  if (type === "string" && !schema.enum) {
    return { ...schema, type: ["string", "number", "boolean", "object"], required: ["secure"] };
  }
  if (type === "integer" || type === "number" || type === "boolean") return { ...schema, type: [type, "string"] };
  return {
    ...schema,
    ...(properties && {
      properties: Object.fromEntries(Object.entries(properties).map(([k, v]) => [k, asWritten(v)])),
    }),
    ...(additionalProperties && { additionalProperties: asWritten(additionalProperties) }),
    ...(items && { items: asWritten(items) }),
  };
}

/** The schema of a whole environment file, for editors. */
export function fileSchema(settings: Schema): object {
  const keys = Object.entries(asWritten(settings).properties ?? {}).map(([key, value]) => [`drover:${key}`, value]);
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    title: "Drover environment",
    type: "object",
    properties: {
      config: {
        type: "object",
        properties: Object.fromEntries(keys),
        patternProperties: { "^(?!drover:)": {} },
        additionalProperties: false,
      },
      ...{ encryptionsalt: {}, encryptedkey: {}, secretsprovider: {}, environment: {} },
    },
    required: ["config"],
    additionalProperties: false,
  };
}
