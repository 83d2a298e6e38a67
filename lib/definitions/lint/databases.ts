import { posix } from "node:path";
import { sharedVolume } from "../../shared-volume";
import type { Note, Path } from "../problem";

/** A volume of a task. */
export interface Mount {
  path: Path;
  /** Its path on the slave. Undefined for block and persistent volumes. */
  source?: string;
  target: string;
  isWritable: boolean;
}

/** Where the usual images keep a database. With a pattern, only images whose name matches it do. */
const dataFolders: readonly [name: string, folder: string, image?: RegExp][] = [
  ["PostgreSQL", "/var/lib/postgresql/data"],
  ["PostgreSQL", "/bitnami/postgresql"],
  ["MySQL", "/var/lib/mysql"],
  ["MySQL", "/bitnami/mysql"],
  ["MariaDB", "/bitnami/mariadb"],
  ["MongoDB", "/data/db", /mongo/],
  ["MongoDB", "/bitnami/mongodb"],
  ["Redis", "/data", /redis|valkey/],
  ["Neo4j", "/data", /neo4j/],
  ["Cassandra", "/var/lib/cassandra"],
  ["ClickHouse", "/var/lib/clickhouse"],
  ["CouchDB", "/opt/couchdb/data"],
  ["Elasticsearch", "/usr/share/elasticsearch/data"],
  ["OpenSearch", "/usr/share/opensearch/data"],
  ["etcd", "/var/lib/etcd"],
  ["InfluxDB", "/var/lib/influxdb"],
  ["InfluxDB", "/var/lib/influxdb2"],
  ["Prometheus", "/prometheus", /prometheus/],
  ["SQL Server", "/var/opt/mssql"],
  ["SQLite", "/var/lib/grafana", /grafana/],
  ["SQLite", "/data", /vaultwarden/],
  ["SQLite", "/app/data", /uptime-kuma/],
];

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(folder.replace(/\/?$/, "/"));

interface Word {
  text: string;
  /** For a variable's value. */
  name?: string;
}

/** The database files and folders that a command or a variable names. @param previous the argument before this one */
function databasesIn({ text, name = "" }: Word, previous: Word | undefined): [name: string, path: string][] {
  if (name === "PGDATA") return [["PostgreSQL", text]];
  const words = text.split(/[\s"'`=,;()<>?|&]+/);
  return words.flatMap((word, index): [string, string][] => {
    // In a URL such as sqlite:////data/app, the path follows the last colon.
    const path = posix.normalize(word.slice(word.lastIndexOf(":") + 1) || ".");
    const before = words[index - 1] ?? previous?.text ?? "";
    if (!path.startsWith("/") || /backup|dump/i.test(path)) return [];
    if (/^--(datadir|dbpath|pgdata)$/.test(before)) return [["a database", path]];
    const isSqlite = /sqlite/i.test(`${name} ${before} ${word}`) || /\.db3?$/.test(path);
    return isSqlite ? [["SQLite", path]] : [];
  });
}

/**
 * Warns about databases on the shared volume, as far as a definition shows them. They map files into memory and rely on
 * locks, which a network file system does not keep coherent.
 * @param image undefined for a task that sees the slave's own files
 * @param words the task's command, arguments and variables
 */
export function databaseNotes(
  image: string | undefined,
  mounts: readonly Mount[],
  words: readonly (Word & { path: Path })[],
): Note[] {
  const isShared = (path = "."): boolean => isWithin(posix.normalize(path), sharedVolume.mountPoint);
  const innermostFirst = [...mounts].sort((a, b) => b.target.length - a.target.length);
  const sharedMountOf = (path: string): Mount | undefined => {
    const mount = innermostFirst.find(({ target }) => isWithin(path, target));
    return mount?.isWritable && isShared(mount.source) ? mount : undefined;
  };
  const named = words.flatMap((word, index) =>
    databasesIn(word, word.name ? undefined : words[index - 1]).map(([name, file]) => ({
      name,
      file,
      path: word.path,
    })),
  );
  const known = dataFolders.filter(([, , pattern]) => image !== undefined && (pattern?.test(image) ?? true));
  const writable = mounts.filter(({ isWritable }) => isWritable);
  const found = [
    ...known.flatMap(([name, folder]) => {
      const mount = sharedMountOf(folder);
      // A mount of /var/lib says nothing about what the image keeps there.
      const isSpecific = mount && !/^\/(var\/lib|var\/opt|var|opt|usr\/share|usr|bitnami)?\/?$/.test(mount.target);
      return isSpecific ? [{ name, path: mount.path }] : [];
    }),
    ...named.filter(({ file }) => sharedMountOf(file) ?? (image === undefined && isShared(file))),
    // The definition selects SQLite without naming its file, and the task has nowhere else to keep it.
    ...words
      .filter(({ name, text }) => name && /^sqlite3?$/i.test(text) && named.length === 0)
      .filter(() => writable.length > 0 && writable.every(({ source }) => isShared(source)))
      .map(({ path }) => ({ name: "SQLite", path })),
  ];
  return found.slice(0, 1).map(({ name, path }) => ({
    path,
    message: `${name} would keep its data on the shared volume, which can corrupt it. Use a block volume: see docs/storage.md`,
  }));
}
