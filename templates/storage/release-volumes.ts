/**
 * A shell command that releases a slave's block volumes. It retries because the driver rejects the request while a
 * container is stopping. Detaching takes up to 30 s on some clouds.
 */
export function releaseVolumesCommand(timeoutSeconds: number): string {
  const command = "docker exec volumes node /usr/local/lib/drover/volumes.cjs let-go";
  return `timeout ${timeoutSeconds} sh -c 'until ${command}; do sleep 0.5; done'`;
}
