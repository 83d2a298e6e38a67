import fc from "fast-check";

const sections = {
  docker: "",
  openstack: `  drover:access: { sshFrom: [203.0.113.0/24] }
  drover:dns: { forwarders: [203.0.113.53] }
  drover:registry: { server: registry.example.org/drover }
  drover:machines: { core: { size: m1.large }, slave: { size: m1.large }, bastion: { size: m1.tiny } }
  drover:openstack:
    externalNetwork: public
    image: debian-12
    zones: [az1]
    volumeType: LUKS
`,
  azure: `  drover:access: { sshFrom: [203.0.113.0/24] }
  drover:azure:
    location: westeurope
    resourceGroup: shop
    zones: ["2"]
    image: { version: 0.20230531.1397 }
`,
};

export type Cloud = keyof typeof sections;

/** A test environment, which nothing protects, with every kind of data and with disk settings that are not the defaults. */
export function environmentWithData(cloud: Cloud): string {
  return `config:
  drover:cloud: ${cloud}
  drover:purpose: test
  drover:slaves: 1
  drover:core:
    main: { id: 1 }
${sections[cloud]}  drover:blockVolumes:
    orders: { sizeGb: 2 }
    media:
      sizeGb: 1
      fs: xfs
  drover:apps:
    ledger: { definition: test/program/stateful-app.json }
`;
}

/** Typing mistakes in one line. Each returns the lines that replace it. */
const slips: Record<string, (line: string) => string[]> = {
  indent: (line) => [`  ${line}`],
  "indent by one": (line) => [` ${line}`],
  unindent: (line) => [line.replace(/^ {2}/, "")],
  "move to the margin": (line) => [line.trimStart()],
  "rename the key": (line) => [line.replace(/(\w):( |$)/, "$1s:$2")],
  "drop a letter": (line) => [line.replace(/(\w)\w/, "$1")],
  capitalise: (line) => [line.replace(/\w/, (letter) => letter.toUpperCase())],
  delete: () => [],
  duplicate: (line) => [line, line],
};

export interface Edit {
  slip: string;
  /** From 1. */
  line: number;
}

/** Every edit of one line of a file. */
export function editsOf(text: string): Edit[] {
  const lines = text.trimEnd().split("\n");
  return lines.flatMap((_, index) => Object.keys(slips).map((slip) => ({ slip, line: index + 1 })));
}

export function edited(text: string, edits: readonly Edit[]): string {
  const apply = (line: string, index: number) =>
    edits
      .filter((edit) => edit.line === index + 1)
      .reduce((lines, { slip }) => lines.flatMap((each) => slips[slip]?.(each) ?? each), [line]);
  return text.split("\n").flatMap(apply).join("\n");
}

/** Fixed, so that `npm test` is repeatable; FUZZ_SEED tries other edits. */
export const seed = Number(process.env.FUZZ_SEED ?? 26);

/** One to three edits of a file. */
export function someEdits(text: string): fc.Arbitrary<Edit[]> {
  return fc.array(fc.constantFrom(...editsOf(text)), { minLength: 1, maxLength: 3 });
}
