import { environments } from "../environments";
import { accountOf } from "../init/clouds";
import { currentBackend } from "../pulumi/backend";
import { stackEnvironment } from "../pulumi/stack";

export const workflowPath = ".github/workflows/drover.yml";

/** An expression of GitHub Actions. */
const expression = (text: string): string => `\${{ ${text} }}`;

/** The variables that a backend's client reads, by URL scheme. */
const backendVariables: Readonly<Record<string, readonly string[]>> = {
  s3: ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"],
  azblob: ["AZURE_STORAGE_ACCOUNT", "AZURE_STORAGE_KEY"],
  gs: ["GOOGLE_CREDENTIALS"],
  postgres: ["PGPASSWORD"],
  https: ["PULUMI_ACCESS_TOKEN"],
};

const checkOut = `      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 22
      - run: npm ci`;

/** Never downloads a package of that name. */
const drover = "npx --no -- drover";

/**
 * A GitHub Actions workflow that previews pull requests against an environment, and tests them on a throwaway cluster.
 * That cluster is the environment `ci` if it exists, and otherwise a default one on Docker.
 */
export function workflowFile(preview: string): { path: string; text: string } {
  const account = accountOf(stackEnvironment(preview));
  const hasTestEnvironment = environments().includes("ci") && !accountOf(stackEnvironment("ci"));
  const test = hasTestEnvironment ? "ci" : "pull-request";
  const createTestEnvironment = hasTestEnvironment ? "" : `\n      - run: ${drover} init --cloud docker ${test}`;
  const variables = [
    "PULUMI_CONFIG_PASSPHRASE",
    ...(backendVariables[currentBackend().url.split(":")[0] ?? ""] ?? []),
    ...(account?.credentialVariables ?? []),
  ];
  const secrets = variables.map((name) => `          ${name}: ${expression(`secrets.${name}`)}`);
  const text = `name: Drover

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${expression("github.workflow")}-${expression("github.ref")}
  cancel-in-progress: true

jobs:
  preview:
    # Pull requests from forks get no secrets.
    if: github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
${checkOut}
      # Without a shared backend (drover state move), this previews a new cluster.
      - name: Preview changes, policies and cost
        shell: bash
        env:
          DROVER_ENV: ${JSON.stringify(preview)}
${secrets.join("\n")}
        run: |
          trap 'echo "~~~" >>"$GITHUB_STEP_SUMMARY"' EXIT
          echo "~~~" >>"$GITHUB_STEP_SUMMARY"
          ${drover} preview 2>&1 | tee -a "$GITHUB_STEP_SUMMARY"

  test-cluster:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      DROVER_ENV: ${JSON.stringify(test)}
      # The cluster lives on the runner, so its state stays there too.
      PULUMI_BACKEND_URL: file://.drover/backend
    steps:
${checkOut}${createTestEnvironment}
      - run: ${drover} up
      - run: ${drover} verify
      - if: failure()
        run: ${drover} diagnose
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: diagnostics
          path: drover-*.tar.gz
      - if: always()
        run: ${drover} down --yes
`;
  return { path: workflowPath, text };
}
