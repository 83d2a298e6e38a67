import { withBasicAuth } from "@drover/lib/http/basic-auth";
import { listen } from "@drover/lib/http/server";
import { createLogger } from "@drover/lib/log";
import { failService, onStopSignal } from "@drover/lib/service";
import { releaseStartUpMemory } from "@drover/lib/start-up-memory";
import { Console } from "./console";
import { runbookPage } from "./monitoring/runbook-page";

import icon from "./page/icon.svg";
import html from "./page/index.html";
import loginPage from "./page/login/login.html";
import loginScript from "./page/login/main?browser";
import script from "./page/main?browser";
import baseStyle from "./page/styles/base.css";
import codeStyle from "./page/styles/code.css";
import componentStyle from "./page/styles/components.css";
import monitoringStyle from "./page/styles/monitoring.css";
import terminalScript from "./page/terminal/main?browser";
import { readSettings } from "./settings";

async function main(): Promise<void> {
  const log = createLogger("console");
  releaseStartUpMemory();
  const settings = readSettings(process.env);
  const files = {
    "index.html": html,
    "console.js": script,
    "console.css": baseStyle + componentStyle + codeStyle + monitoringStyle,
    "runbook.html": runbookPage(),
    "icon.svg": icon,
    "login.html": loginPage,
    "login.js": loginScript,
    "terminal.js": terminalScript,
  };
  const console = new Console(settings, files, log);
  const handle = withBasicAuth(console.handle, settings.core_credentials, "/health");
  const server = await listen(handle, settings.listen.port, settings.listen.host);
  console.attach(server.server);
  log.info(settings.listen, "started");
  onStopSignal(async () => {
    console.end();
    await server.close();
    process.exit(0);
  });
}

main().catch((error) => failService("console", error));
