import { runbook } from "@drover/lib/monitoring/runbook";

function toHtml(text: string): string {
  return text.replace(/[&<>"]/g, (letter) => `&#${letter.charCodeAt(0)};`).replace(/`([^`]+)`/g, "<code>$1</code>");
}

/** The page that alerts link to. Each entry's anchor is its alert's name in lower case. */
export function runbookPage(): string {
  const entries = Object.entries(runbook).map(
    ([name, { meaning, steps }]) => `<section class="card runbook-entry" id="${name.toLowerCase()}">
<h2>${name}</h2>
<p>${toHtml(meaning)}</p>
<ol>${steps.map((step) => `<li>${toHtml(step)}</li>`).join("")}</ol>
</section>`,
  );
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Runbook · Drover</title>
<link rel="icon" href="/_drover/icon.svg">
<link rel="stylesheet" href="/_drover/console.css">
</head>
<body>
<main>
<div class="page-header"><h1>Runbook</h1><div class="actions"><a href="/#/alerts">Firing alerts</a></div></div>
${entries.join("\n")}
</main>
</body>
</html>
`;
}
