// npm's `prepare` script. It compiles everything that the package ships, for `npm pack` and for installs from a git URL.
const { execFileSync } = require("node:child_process");
const { existsSync } = require("node:fs");
const { join } = require("node:path");

const root = join(__dirname, "..");
const { npm_command: command, npm_config_local_prefix: project } = process.env;

// npm also runs this after installing a checkout's own dependencies. A checkout compiles on demand instead.
if (project !== root || command === "pack" || command === "publish") {
  const run = (...args) => execFileSync(process.execPath, args, { cwd: root, stdio: ["ignore", "ignore", "inherit"] });
  // Any command installs the node modules.
  if (!existsSync(join(root, "node_modules", "tsx"))) run("drover", "--version");
  run("--require", "tsx/cjs", "cli/compile/package.ts");
}
