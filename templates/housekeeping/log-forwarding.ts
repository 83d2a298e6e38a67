import { packageFunctions } from "../machine/packages";
import { housekeepingFolder, stateFolder } from "./units";

/** See `drover:logForwarding`. */
export interface LogForwarding {
  url: string;
  caCertificate?: string | undefined;
  queueMb: number;
}

/** Executors send tasks' output here: services/mesos/executors/log-forwarder.cpp. */
export const taskLogSocket = "/run/drover-logs/tasks.sock";

/** The queue, and the positions in the journal and in containers' logs. */
export const shipperFolder = `${stateFolder}/log-forwarding`;

/**
 * A copy of rsyslogd, renewed at every start. The host's AppArmor profile attaches to the package's path, even inside a
 * machine container, and denies Drover's files. It follows symbolic links.
 */
export const shipperProgram = "/usr/local/libexec/drover/rsyslogd";

const taskInput = `module(load="imuxsock" SysSock.Use="off")
input(type="imuxsock" Socket="${taskLogSocket}" UseSpecialParser="off" ruleset="tasks")
ruleset(name="tasks") {
  set $.header = $app-name & " - " & $msgid & " " & $structured-data;
  set $.text = $msg;
  call forward
}
`;

/** Core services log to Docker's JSON files, with their name as the tag. A slave's containers are tasks or log to the journal. */
const containerInput = `module(load="imfile" mode="polling" PollingInterval="1")
input(type="imfile" File="/var/lib/docker/containers/*/*-json.log" Tag="container" Facility="daemon" Severity="info"
  PersistStateInterval="1000" ruleset="containers")
ruleset(name="containers") {
  if parse_json($msg, "\\$!line") != 0 or $!line!attrs!tag == "" then stop
  set $.header = $!line!attrs!tag & " - " & $!line!stream & " [drover@32473 service=\\"" & $!line!attrs!tag & "\\"]";
  set $.text = replace($!line!log, "\\n", "");
  call forward
}
`;

/**
 * Names an entry after its unit, because every service in a container logs as `docker`. The shipper's own entries are left
 * out: its connection errors would fill the queue.
 */
const journalInput = `module(load="imjournal" StateFile="journal" FileCreateMode="0600" PersistStateInterval="100"
  IgnorePreviousMessages="on" Ratelimit.Interval="0")
if $!_SYSTEMD_UNIT == "drover-log-forwarding.service" then stop
set $.name = re_extract($!_SYSTEMD_UNIT, "^([A-Za-z0-9@._-]{1,48})[.]service\\$", 0, 1, "");
if $.name == "" then set $.name = re_extract($!SYSLOG_IDENTIFIER, "[A-Za-z0-9@._-]{1,48}", 0, 0, "journal");
set $.header = $.name & " - - [drover@32473 service=\\"" & $.name & "\\"]";
set $.text = replace($msg, "\\n", "#012");
call forward
`;

function transport({ url, caCertificate }: LogForwarding): string {
  const [scheme, host, port] = url.split(/:\/*/);
  const target = `Target="${host}" Port="${port}"`;
  if (scheme === "udp") return `${target} Protocol="udp"`;
  const tcp = `${target} Protocol="tcp" KeepAlive="on" KeepAlive.Time="60"`;
  if (scheme === "tcp") return tcp;
  const authorities = caCertificate ? `${housekeepingFolder}/syslog-ca.pem` : "/etc/ssl/certs/ca-certificates.crt";
  return `${tcp} TCP_Framing="octet-counted"
    StreamDriver="ossl" StreamDriverMode="1" StreamDriverAuthMode="x509/name" StreamDriverPermittedPeers="${host}"
    StreamDriver.CAFile="${authorities}"`;
}

/** rsyslog's configuration. A full queue drops lines at once: waiting would eventually block the tasks that write them. */
export function renderShipperConfig(settings: LogForwarding, role: "core" | "slave"): string {
  return `global(workDirectory="${shipperFolder}" maxMessageSize="128k" parser.escapeControlCharacterTab="off")
main_queue(queue.type="LinkedList" queue.size="50000")
template(name="rfc5424" type="string"
  string="<%pri%>1 %timegenerated:::date-rfc3339% %$myhostname% %$.header% %$.text:1:7500%")
ruleset(name="forward") {
  unset $!;
  action(type="omfwd" name="syslog" Template="rfc5424" ${transport(settings)}
    action.resumeRetryCount="-1" action.resumeInterval="10" action.resumeIntervalMax="30"
    queue.type="LinkedList" queue.size="30000" queue.highWatermark="10000" queue.lowWatermark="5000" queue.timeoutEnqueue="0"
    queue.filename="queue" queue.maxFileSize="1m" queue.maxDiskSpace="${settings.queueMb}m" queue.saveOnShutdown="on")
}
${role === "core" ? containerInput : taskInput}${journalInput}`;
}

/** Installs rsyslog where it is missing. Debian's own instance would copy the journal to /var/log, so it is masked. */
export function renderShipperInstall({ url, caCertificate }: LogForwarding): string {
  const tls = url.startsWith("tls:") ? ["rsyslog-openssl", ...(caCertificate ? [] : ["ca-certificates"])] : [];
  const packages = ["rsyslog", ...tls].join(" ");
  return `set -eu
${packageFunctions}! dpkg -s ${packages} >/dev/null 2>&1 || is_unfinished ${packages} || exit 0
# The boot script uses apt too.
systemctl is-active --quiet drover-boot.service
command -v rsyslogd >/dev/null || systemctl mask rsyslog.service
install_packages --no-install-recommends ${packages}
`;
}

export const shipperUnit = `[Unit]
Description=Forward logs to syslog
After=network.target
StartLimitIntervalSec=0

[Service]
Type=notify
ExecStartPre=/bin/sh ${housekeepingFolder}/install-rsyslog
ExecStartPre=/usr/bin/install -d -m 0700 ${shipperFolder}
ExecStartPre=/usr/bin/install -D /usr/sbin/rsyslogd ${shipperProgram}
ExecStart=${shipperProgram} -n -iNONE -f ${housekeepingFolder}/rsyslog.conf
RuntimeDirectory=drover-logs
MemoryMax=384M
Restart=always
RestartSec=2
TimeoutStartSec=600

[Install]
WantedBy=multi-user.target
`;
