import { useEffect, useState } from "preact/hooks";
import { idPath } from "./api";

/** `#/apps/shop/web` is the page `apps` with the name `shop/web`. */
export interface Route {
  page: string;
  name: string;
}

export function parseRoute(hash: string): Route {
  const [page = "", ...name] = hash.replace(/^#?\/?/, "").split("/");
  return { page, name: name.map(decode).join("/") };
}

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

export function useRoute(): Route {
  const [route, setRoute] = useState(() => parseRoute(location.hash));
  useEffect(() => {
    const update = () => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", update);
    return () => removeEventListener("hashchange", update);
  }, []);
  return route;
}

export const linkToApp = (id: string): string => `#/apps/${idPath(id)}`;
export const linkToJob = (name: string): string => `#/jobs/${encodeURIComponent(name)}`;
export const linkToMachine = (name: string): string => `#/machines/${encodeURIComponent(name)}`;
export const linkToTask = (agentId: string, id: string): string =>
  `#/tasks/${[agentId, id].map(encodeURIComponent).join("/")}`;
