version: 0.1
log: { level: warn, accesslog: { disabled: true } }
storage:
  filesystem: { rootdirectory: /var/lib/registry }
  maintenance:
    uploadpurging: { enabled: false }
    readonly: { enabled: true }
http:
  addr: :5000
