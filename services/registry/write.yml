version: 0.1
log: { level: warn, accesslog: { disabled: true } }
storage:
  filesystem: { rootdirectory: /var/lib/registry }
  delete: { enabled: true }
auth:
  htpasswd: { realm: registry }
http:
  # Keeps redirects pointing at the proxy that the client used.
  relativeurls: true
