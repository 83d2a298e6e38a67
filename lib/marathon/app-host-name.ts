/** An app's host name is its reversed id: `/prod/web` is `web.prod.<domain>`. */
export function appHostName(appId: string, domain: string): string {
  return [...appId.split("/").filter(Boolean).reverse(), domain].join(".");
}
