import { expect } from "vitest";
import { backupPassword, loseCluster, type Reader, stack } from "./reader";
import type { ManualStep, Section } from "./script";
import { exportCredentials } from "./teams-page";

const page = "docs/backup.md";
const recover = "drover recover s3:s3.example.org/backups";
const exportBackupCredentials = "export DROVER_BACKUP_AWS_ACCESS_KEY_ID=… DROVER_BACKUP_AWS_SECRET_ACCESS_KEY=…";

const typing = (value: (reader: Reader) => string): ManualStep => ({
  answers: (reader) => [[/\(hidden\): $/, value(reader)]],
});

const external = { name: "pgdata", provider: "dvdi", options: { "dvdi/driver": "rexray" } };
const database = {
  ...{ id: "db", cmd: "exec sleep 86400", cpus: 0.1, mem: 32, taskKillGracePeriodSeconds: 1 },
  upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 },
  container: {
    type: "DOCKER",
    docker: { image: "nginx:latest" },
    volumes: [{ containerPath: "/data", mode: "RW", external }],
  },
};

const write = (reader: Reader, text: string) => reader.run(`drover exec db -- sh -c 'echo ${text} >/data/row'`);

async function expectData(reader: Reader): Promise<void> {
  expect(await reader.run("drover exec db -- cat /data/row")).toMatch(/^intact$/m);
}

/** Continues in an empty folder with the package installed, and with the credentials of the shared state. */
async function loseProject(reader: Reader, folder: string): Promise<void> {
  await reader.run(
    `mkdir ${folder} && mv $(ls -d node_modules package*.json *.tgz 2>/dev/null) ${folder}/ && rm -rf "$PWD"`,
  );
  await reader.newTerminal(folder);
  await reader.run(exportCredentials);
}

export const backupPage: Section[] = [
  {
    page,
    heading: "Backup and recovery",
    steps: {
      "drover config set backup.repository s3:s3.example.org/backups -e prod": {},
      "drover config set --secret backup.password -e prod": typing(() => backupPassword),
      "drover config set --secret backup.variables.AWS_ACCESS_KEY_ID -e prod": typing(
        ({ s3 }) => s3.variables.AWS_ACCESS_KEY_ID,
      ),
      "drover config set --secret backup.variables.AWS_SECRET_ACCESS_KEY -e prod": typing(
        ({ s3 }) => s3.variables.AWS_SECRET_ACCESS_KEY,
      ),
      "drover up prod": {},
    },
  },
  {
    page,
    heading: "A damaged volume",
    async before(reader) {
      reader.home.write("db.json", JSON.stringify(database));
      await reader.run("drover deploy ~/db.json");
      await write(reader, "intact");
      await reader.run("drover backup -e prod");
      await write(reader, "damaged");
    },
    steps: {
      "drover backup /srv/backups/damaged --encrypt -e prod": {},
      "drover backups -e prod": {
        async after({ values }, output) {
          values["<id>"] = /^(\d{8}-\S+) .* manual$/m.exec(output)?.[1] ?? "";
        },
      },
      "drover restore -e prod --backup <id> --volume pgdata --delete-data volume:pgdata": {},
    },
    after: expectData,
  },
  {
    page,
    heading: "Lost quorum",
    // The only core machine is the whole quorum. Its data disk stays.
    before: (reader) => reader.run(`docker rm --force drover-${stack}-ops100`),
    steps: { "drover up prod": {}, "drover status prod": {}, "drover verify prod": {} },
  },
  {
    page,
    heading: "Lost state",
    before: (reader) => loseProject(reader, "~/second"),
    steps: {
      [exportBackupCredentials]: {},
      [recover]: {},
      "drover preview prod": { prints: /Resources:\s+\d+ unchanged/ },
    },
  },
  {
    page,
    heading: "A lost cluster",
    async before(reader) {
      await loseCluster();
      await loseProject(reader, "~/third");
      await reader.run(exportBackupCredentials);
    },
    steps: { [`${recover} --dry-run`]: { prints: "nothing was changed" }, [recover]: {}, "drover backup -e prod": {} },
    after: expectData,
  },
];
