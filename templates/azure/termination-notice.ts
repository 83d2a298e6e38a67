import { marathonPort, mesosAgentPort, mesosMasterPort } from "@drover/lib/ports";
import type { MachineFile } from "../cloud-init/user-data";
import { releaseVolumesCommand } from "../storage/release-volumes";

const program = "/usr/local/sbin/drover-leave";

/** Azure's own address for it, in every machine. */
const metadataService = "http://169.254.169.254/metadata";

/** How long volumes may take to be given back, in seconds. */
const volumesLimitSeconds = 60;

/**
 * Asks the metadata service whether this machine is about to be taken away, and then has its tasks start elsewhere before
 * they end here: what \`drover drain\` does, from the inside, within the time that is left.
 */
const text = (core: readonly string[], metadata: string) => `#!/usr/bin/python3
import base64, email.utils, json, os, subprocess, time, urllib.error, urllib.request

core = ${JSON.stringify(core)}
metadata = "${metadata}"
agent_api = f"http://{os.environ['MESOS_IP']}:${mesosAgentPort}/api/v1"
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))

def login(variable):
    """Out of a file of the agent's, where it has one. Read each time, since passwords change."""
    if variable not in os.environ: return {}
    with open(os.environ[variable]) as file: known = json.load(file)
    pair = "{principal}:{secret}".format(**known.get("credentials", [known])[0])
    return {"Authorization": "Basic " + base64.b64encode(pair.encode()).decode()}

def ask(url, body=None, method=None):
    data = None if body is None else json.dumps(body).encode()
    headers = {"Metadata": "true", "Content-Type": "application/json"}
    if not url.startswith(metadata): headers |= login("MESOS_HTTP_CREDENTIALS" if url == agent_api else "MESOS_CREDENTIAL")
    with direct.open(urllib.request.Request(url, data, headers, method=method), timeout=5) as answer:
        text = answer.read()
    return json.loads(text) if text else {}

def ask_core(port, path, **question):
    """Masters that do not lead refuse, so the next one is asked."""
    for address in core:
        try:
            return ask(f"http://{address}:{port}{path}", **question)
        except OSError as error:
            problem = error
    raise problem

def mesos(call, **fields):
    return ask_core(${mesosMasterPort}, "/api/v1", body={"type": call, call.lower(): fields})

def event():
    name = ask(f"{metadata}/instance/compute?api-version=2021-02-01")["name"]
    events = ask(f"{metadata}/scheduledevents?api-version=2020-07-01")["Events"]
    return next((e for e in events if e["EventType"] in ("Terminate", "Preempt") and name in e["Resources"]), None)

def has_tasks():
    tasks = ask(agent_api, {"type": "GET_TASKS"})["get_tasks"]
    return any(tasks.get(kind) for kind in ("pending_tasks", "queued_tasks", "launched_tasks"))

def leave(event):
    agent = {"value": ask(agent_api, {"type": "GET_AGENT"})["get_agent"]["agent_info"]["id"]["value"]}
    left = email.utils.parsedate_to_datetime(event["NotBefore"]).timestamp() - time.time() if event["NotBefore"] else 0
    print(f"{event['EventType']} in {left:.0f} s: tasks start elsewhere", flush=True)
    mesos("DEACTIVATE_AGENT", agent_id=agent)
    # A third of the time is for what does not end by itself, and for volumes.
    until = time.time() + left * 2 / 3
    while time.time() < until and has_tasks():
        try:
            ask_core(${marathonPort}, f"/v2/leaving-agents/{agent['value']}", method="PUT")
        except urllib.error.HTTPError as error:
            # The original Marathon knows no such call: its tasks start elsewhere once they have ended here.
            if error.code in (404, 405): break
        time.sleep(1)
    grace = max(1, int(left / 6))
    mesos("DRAIN_AGENT", agent_id=agent, max_grace_period={"seconds": grace})
    until = time.time() + grace
    while time.time() < until and has_tasks(): time.sleep(0.5)
    subprocess.run(${JSON.stringify(releaseVolumesCommand(volumesLimitSeconds))}, shell=True)
    subprocess.run(["systemctl", "stop", "mesos-agent"])
    mesos("MARK_AGENT_GONE", agent_id=agent)
    ask(f"{metadata}/scheduledevents?api-version=2020-07-01", {"StartRequests": [{"EventId": event["EventId"]}]})

while not (notice := event()): time.sleep(5)
leave(notice)
`;

const unit = `[Unit]
Description=Leave in good order when Azure takes this machine away
After=mesos-agent.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=/etc/drover/mesos-agent.env
ExecStart=${program}
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
`;

/**
 * What has a slave on Azure drain itself when it is told that it goes.
 * @param core addresses of the core machines
 */
export function terminationNotice(
  core: readonly string[],
  metadata = metadataService,
): { files: MachineFile[]; units: Record<string, string> } {
  return {
    files: [{ path: program, content: text(core, metadata), permissions: "0755" }],
    units: { "drover-leave.service": unit },
  };
}
