import type { ComponentChildren } from "preact";
import { useCanWrite } from "../live";

/** Hides controls from read-only users. The ingress proxy enforces the restriction. */
export function IfCanWrite({ children }: { children: ComponentChildren }) {
  return useCanWrite() ? children : null;
}
