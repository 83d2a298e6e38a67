import { createHash } from "node:crypto";
import { extname } from "node:path";
import { gzipSync } from "node:zlib";
import { empty, type Reply } from "@drover/lib/http/reply";
import type { Context, Router } from "@drover/lib/http/router";

/** The contents of the static files, by name. */
export type PageFiles = Readonly<Record<string, string>>;

const types: Record<string, string> = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

/** Allows only the console's own files and API, and no inline scripts or styles. */
const policy = [
  "default-src 'none'",
  ...["script-src", "style-src", "img-src", "connect-src"].map((source) => `${source} 'self'`),
  ...["base-uri", "form-action", "frame-ancestors"].map((what) => `${what} 'none'`),
].join("; ");

const pagePaths: Record<string, string> = { "index.html": "/", "runbook.html": "/runbook" };

/** The ingress proxy serves `/_drover/` without a login, which the login page needs. These files hold no secrets. */
const pathOf = (name: string) => pagePaths[name] ?? `/_drover/${name.replace(".html", "")}`;

/** Serves the static files, precompressed and with ETags. */
export function addPageRoutes(router: Router, files: PageFiles): void {
  for (const [name, text] of Object.entries(files)) router.on("GET", pathOf(name), file(text, types[extname(name)]));
}

function file(text: string, type = "text/plain"): (context: Context) => Reply {
  const gzipped = gzipSync(text);
  const headers = {
    ETag: `"${createHash("sha256").update(text).digest("hex").slice(0, 16)}"`,
    "Cache-Control": "no-cache",
    "Content-Type": `${type}; charset=utf-8`,
    "Content-Security-Policy": policy,
    "Referrer-Policy": "no-referrer",
    "X-Content-Type-Options": "nosniff",
    Vary: "Accept-Encoding",
  };
  return ({ request }) => {
    if (request.headers["if-none-match"]?.includes(headers.ETag)) return empty(304, headers);
    const acceptsGzip = /\bgzip\b/.test(String(request.headers["accept-encoding"] ?? ""));
    if (!acceptsGzip) return { status: 200, headers, body: text };
    return { status: 200, headers: { ...headers, "Content-Encoding": "gzip" }, body: gzipped };
  };
}
