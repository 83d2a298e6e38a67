import { marathonPort, mesosAgentPort, mesosMasterPort } from "@drover/lib/ports";
import type { ConfigPart } from "../machine/config";
import { releaseVolumesCommand } from "../storage/release-volumes";

const program = "/usr/local/sbin/drover-leave";

/** The same address on every Azure machine. */
const metadataService = "http://169.254.169.254/metadata";

/** The longest that a drain takes. Azure announces a failing host up to seven days ahead. */
const longestDrainSeconds = 900;

/**
 * Polls Azure's scheduled events, and drains the slave in the time that remains before one. If the OS disk survives the
 * event, the agent keeps its identity and persistent volumes, and is reactivated once the event is over or cancelled.
 */
const text = (core: readonly string[], metadata: string) => `#!/usr/bin/python3
import base64, email.utils, json, os, subprocess, sys, time, urllib.error, urllib.request

core = ${JSON.stringify(core)}
metadata = "${metadata}"
agent_api = f"http://{os.environ['MESOS_IP']}:${mesosAgentPort}/api/v1"
direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
maintenance = ("Reboot", "Redeploy")
drained_file = os.path.join(os.environ["STATE_DIRECTORY"], "drained")

def login(variable):
    """Rereads the agent's credential file on every call, because passwords rotate."""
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
    """Tries each core machine, because only the leading master accepts calls."""
    for address in core:
        try:
            return ask(f"http://{address}:{port}{path}", **question)
        except OSError as error:
            problem = error
    raise problem

def mesos(call, **fields):
    return ask_core(${mesosMasterPort}, "/api/v1", body={"type": call, call.lower(): fields})

def own_events():
    events = ask(f"{metadata}/scheduledevents?api-version=2020-07-01")["Events"]
    return {e["EventId"]: e for e in events if machine["name"] in e["Resources"]}

def notice(event):
    return email.utils.parsedate_to_datetime(event["NotBefore"]).timestamp() - time.time() if event["NotBefore"] else 0

def may_approve(event):
    """An approval starts the event on every machine that it names."""
    return event["Resources"] == [machine["name"]]

def is_due(event):
    if event["EventType"] in ("Terminate", "Preempt"): return True
    # A started maintenance event may still be listed after the reboot.
    if event["EventType"] not in maintenance or event["EventStatus"] != "Scheduled": return False
    return may_approve(event) or notice(event) <= ${longestDrainSeconds}

def drained():
    if not os.path.exists(drained_file): return {"events": []}
    with open(drained_file) as file: return json.load(file)

def reactivate(agent):
    try:
        mesos("REACTIVATE_AGENT", agent_id=agent)
    except OSError as error:
        print(f"cannot reactivate agent {agent['value']}: {error}", flush=True)
        # Give up eventually, so that a later manual drain is not undone.
        if time.monotonic() - last_listed < 1800: return
    os.remove(drained_file)

def has_tasks():
    tasks = ask(agent_api, {"type": "GET_TASKS"})["get_tasks"]
    return any(tasks.get(kind) for kind in ("pending_tasks", "queued_tasks", "launched_tasks"))

def leave(event):
    agent = {"value": ask(agent_api, {"type": "GET_AGENT"})["get_agent"]["agent_info"]["id"]["value"]}
    left = min(notice(event), ${longestDrainSeconds})
    deadline = time.time() + left
    print(f"{event['EventType']}: moving tasks within {left:.0f} s", flush=True)
    with open(f"{drained_file}.new", "w") as file:
        json.dump({"agent": agent, "events": drained()["events"] + [event["EventId"]]}, file)
        file.flush()
        os.fsync(file)
    os.replace(file.name, drained_file)
    mesos("DEACTIVATE_AGENT", agent_id=agent)
    # The last third of the time is for killing the remaining tasks and releasing volumes.
    until = time.time() + left * 2 / 3
    while time.time() < until and has_tasks():
        try:
            ask_core(${marathonPort}, f"/v2/leaving-agents/{agent['value']}", method="PUT")
        except urllib.error.HTTPError as error:
            # Upstream Marathon lacks this route, and restarts the tasks elsewhere after they are killed.
            if error.code in (404, 405): break
        time.sleep(1)
    grace = max(1, int(left / 6))
    mesos("DRAIN_AGENT", agent_id=agent, max_grace_period={"seconds": grace})
    until = time.time() + grace
    while time.time() < until and has_tasks(): time.sleep(0.5)
    # Five seconds are left for the calls below.
    limit = max(5, int(deadline - time.time()) - 5)
    subprocess.run(f"timeout {limit} " + ${JSON.stringify(releaseVolumesCommand(longestDrainSeconds))}, shell=True)
    # An agent that is marked gone cannot return, so maintenance must not have been cancelled meanwhile.
    if event["EventType"] in maintenance and event["EventId"] not in own_events(): return
    returns = event["EventType"] == "Reboot" or (event["EventType"] == "Redeploy" and not is_ephemeral)
    if not returns:
        subprocess.run(["systemctl", "stop", "mesos-agent"])
        mesos("MARK_AGENT_GONE", agent_id=agent)
        os.remove(drained_file)
    if may_approve(event):
        ask(f"{metadata}/scheduledevents?api-version=2020-07-01", {"StartRequests": [{"EventId": event["EventId"]}]})
    if not returns: sys.exit()

machine = ask(f"{metadata}/instance/compute?api-version=2021-02-01")
is_ephemeral = (machine["storageProfile"]["osDisk"].get("diffDiskSettings") or {}).get("option") == "Local"
handled = set()
last_listed = time.monotonic()
while True:
    events, state = own_events(), drained()
    if due := next((e for key, e in events.items() if key not in handled and is_due(e)), None):
        leave(due)
        handled.add(due["EventId"])
        last_listed = time.monotonic()
    elif any(key in events for key in state["events"]):
        last_listed = time.monotonic()
    elif state["events"]:
        reactivate(state["agent"])
    # A spot machine gets only 30 seconds of notice.
    time.sleep(1)
`;

const unit = `[Unit]
Description=Drain this slave before Azure deletes or restarts it
After=mesos-agent.service
StartLimitIntervalSec=0

[Service]
EnvironmentFile=/etc/drover/mesos-agent.env
StateDirectory=drover-leave
ExecStart=${program}
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
`;

/**
 * Drains a slave on Azure's scheduled events.
 * @param core addresses of the core machines
 */
export function terminationNotice(core: readonly string[], metadata = metadataService): ConfigPart {
  return {
    name: "termination-notice",
    files: [{ path: program, content: text(core, metadata), permissions: "0755" }],
    units: { "drover-leave.service": unit },
  };
}
