import { stringify } from "yaml";

export interface EmailReceiver {
  /** `host:port` */
  server: string;
  from: string;
  to: readonly string[];
  username?: string;
  password?: string;
  requireTls: boolean;
}

export interface Receivers {
  webhook?: string;
  email?: EmailReceiver;
}

const subject =
  "[{{ .CommonLabels.cluster }}] {{ .Status | toUpper }}: {{ or .CommonAnnotations.summary .CommonLabels.alertname }}";

const body = `{{ range .Alerts }}{{ .Status | toUpper }}: {{ .Annotations.summary }}
{{ .Annotations.description }}
Runbook: {{ .Annotations.runbook_url }}

{{ end }}`;

function emailConfig({ server, from, to, username, password, requireTls }: EmailReceiver): object {
  return {
    smarthost: server,
    from,
    to: to.join(", "),
    auth_username: username,
    auth_password: password,
    // Alertmanager would demand STARTTLS even inside implicit TLS.
    require_tls: requireTls && !server.endsWith(":465"),
    headers: { Subject: subject },
    text: body,
    html: "",
    send_resolved: true,
  };
}

/** alertmanager.yml, which contains the receivers' secrets. Without receivers, alerts show only in the console. */
export function renderAlertmanagerConfig({ webhook, email }: Receivers): string {
  const receiver = {
    name: "operators",
    webhook_configs: webhook ? [{ url: webhook, http_config: { proxy_from_environment: true } }] : [],
    email_configs: email ? [emailConfig(email)] : [],
  };
  const config = {
    route: {
      receiver: receiver.name,
      group_by: ["cluster", "alertname"],
      group_wait: "15s",
      // Members wait 15 s for each peer before them, and all of up to five must get their turn.
      group_interval: "1m15s",
      repeat_interval: "4h",
    },
    inhibit_rules: [{ source_matchers: ["alertname=QuorumLost"], target_matchers: ["alertname=LeaderMissing"] }],
    receivers: [receiver],
  };
  // Alertmanager reads YAML 1.1, in which a password such as "no" needs quotes.
  return stringify(config, { lineWidth: 0, version: "1.1" });
}
