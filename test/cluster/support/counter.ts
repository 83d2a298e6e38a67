/** How many times each process adds 1. */
export const additions = 200;

/**
 * A Python program that adds to a counter in a file under a lock. Arguments: the file, `flock` or `lockf`, and a style:
 * `reopen` the file each time, `keep` it open, or `rename` a new file over it. Two processes start together.
 */
const program = `
import fcntl, os, sys, time
path, call, style = sys.argv[1:]
lock = getattr(fcntl, call)
opened = lambda name: os.open(name, os.O_RDWR | os.O_CREAT, 0o644)
os.makedirs(path + ".started/" + os.uname().nodename)
deadline = time.time() + 60
while len(os.listdir(path + ".started")) < 2:
    assert time.time() < deadline, "the other process has not started"
    time.sleep(0.05)
kept = opened(path + ".lock" if style == "rename" else path)
for _ in range(${additions}):
    held = opened(path) if style == "reopen" else kept
    lock(held, fcntl.LOCK_EX)
    file = opened(path) if style == "rename" else held
    text = b"%06d" % (int(os.pread(file, 6, 0) or 0) + 1)
    if style == "rename":
        os.close(file)
        with open(path + ".new", "wb") as new: new.write(text)
        os.rename(path + ".new", path)
    else:
        os.pwrite(file, text, 0)
        # Reading it back fills this slave's cache.
        os.pread(file, 6, 0)
    os.close(held) if style == "reopen" else lock(held, fcntl.LOCK_UN)
    # Lets the other process take the lock.
    time.sleep(0.002)
`;

/** Runs a shell script on one slave. */
type Shell = (script: string) => Promise<string>;

/** Counts on two slaves at once. @returns the final value */
export async function countOnBoth([one, other]: [Shell, Shell], file: string, call: string, style: string) {
  await Promise.all([one, other].map((run) => run(`python3 - ${file} ${call} ${style} <<'END'${program}END`)));
  return Number(await one(`cat ${file}`));
}
