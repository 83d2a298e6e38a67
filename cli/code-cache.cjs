// Loads a large CommonJS file through V8's code cache, which saves parsing and compiling it at each start.
// Node.js has this built in only from version 22.
const fs = require("node:fs");
const { createRequire, wrap } = require("node:module");
const { dirname } = require("node:path");
const { Script } = require("node:vm");

/** V8 rejects the cache of another V8 version or other flags, but of the source it compares only the length. */
function readSource(file) {
  const descriptor = fs.openSync(file, "r");
  const { ino, size, ctimeMs } = fs.fstatSync(descriptor);
  const source = fs.readFileSync(descriptor).toString();
  fs.closeSync(descriptor);
  return { source, header: Buffer.from(`${process.version} ${process.arch} ${ino} ${size} ${ctimeMs}`.padEnd(128)) };
}

function readCache(cacheFile, header) {
  try {
    const cache = fs.readFileSync(cacheFile);
    return header.equals(cache.subarray(0, header.length)) ? cache.subarray(header.length) : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(cacheFile, header, script) {
  const temporary = `${cacheFile}.${process.pid}.tmp`;
  try {
    // Fails early in a read-only installation, which runs without a cache.
    fs.writeFileSync(temporary, header);
    fs.appendFileSync(temporary, script.createCachedData());
    fs.renameSync(temporary, cacheFile);
  } catch {
    if (fs.existsSync(temporary)) fs.rmSync(temporary);
  }
}

/**
 * Like `require`. A missing or outdated cache is written when the process succeeds, and holds the functions that it ran.
 * @param {string} file an absolute path
 * @param {string} cacheFile
 * @param {number} [writeAfterMs] writes it after this time instead, for a process that is killed when its work is done
 */
exports.requireCached = (file, cacheFile, writeAfterMs) => {
  const { source, header } = readSource(file);
  const cachedData = readCache(cacheFile, header);
  const script = new Script(wrap(source), { filename: file, cachedData });
  if (!cachedData || script.cachedDataRejected) {
    // If the process changes a flag of V8, the next start would reject the cache and write it again.
    const { cachedDataVersionTag } = require("node:v8");
    const flags = cachedDataVersionTag();
    const write = () => cachedDataVersionTag() === flags && writeCache(cacheFile, header, script);
    if (writeAfterMs === undefined) process.once("exit", (code) => code === 0 && write());
    else setTimeout(write, writeAfterMs).unref();
  }
  const loaded = { exports: {} };
  script.runInThisContext()(loaded.exports, createRequire(file), loaded, file, dirname(file));
  return loaded.exports;
};
