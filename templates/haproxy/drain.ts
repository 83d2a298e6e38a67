import { DRAIN_PATH } from "./settings";

/**
 * Wraps an ingress proxy's command so that, on SIGUSR1, it fails load balancer probes for a while before closing its
 * ports. Cloud load balancers do not retry refused connections. HAProxy's `grace` would also apply to every reload.
 */
export function drainBeforeStop(command: readonly string[], seconds: number): string[] {
  const startDrain = `(exec 3<>/dev/tcp/127.0.0.1/80; printf "GET ${DRAIN_PATH} HTTP/1.0\\r\\n\\r\\n" >&3; read -t 1 <&3)`;
  const script = `trap '${startDrain} && sleep ${seconds}; kill -USR1 $!; wait $!; exit $?' USR1; "$@" & wait $!`;
  return ["bash", "-c", script, "front-proxy", ...command];
}
