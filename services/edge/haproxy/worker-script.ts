/** The runtime commands that {@link WORKER_SCRIPT} adds to a worker. */
export const WORKER_COMMANDS = { usage: "drover usage", exit: "drover exit" } as const;

const keywords = (command: string) => `{"${command.split(" ").join('", "')}"}`;

/**
 * Lua that every worker loads. HAProxy has no command that reports a worker's memory or stops one worker, and the route
 * controller runs in another container. The reads are from kernel file systems, so they block only for microseconds.
 *
 * `drover usage` prints four numbers: the worker's memory in bytes, the container's memory limit (0: unknown or none), its
 * client connections, and the bytes that it has sent, excluding this command's output.
 */
export const WORKER_SCRIPT = `local function read(path)
  local file = io.open(path)
  if not file then return "" end
  local text = file:read("a")
  file:close()
  return text or ""
end

local answered = 0

core.register_cli(${keywords(WORKER_COMMANDS.usage)}, "${WORKER_COMMANDS.usage} : report memory, limit, connections and bytes sent", function(applet)
  local status, kilobytes = read("/proc/self/status"), 0
  for _, name in ipairs({"RssAnon", "RssShmem", "VmPTE"}) do
    kilobytes = kilobytes + tonumber(status:match(name .. ":%s*(%d+)") or 0)
  end
  local limit = read("/sys/fs/cgroup/memory.max"):match("%d+") or read("/sys/fs/cgroup/memory/memory.limit_in_bytes"):match("%d+")
  local info = core.get_info()
  local answer = string.format("%d %s %d %d\\n", kilobytes * 1024, limit or "0", info.CurrConns, info.TotalBytesOut - answered)
  -- HAProxy adds an empty line.
  answered = answered + #answer + 1
  applet:send(answer)
end)

core.register_cli(${keywords(WORKER_COMMANDS.exit)}, "${WORKER_COMMANDS.exit} : stop this worker now", function()
  os.exit(0)
end)
`;
