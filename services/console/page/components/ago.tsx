import { useEffect, useState } from "preact/hooks";
import { formatRelative } from "./time";

const absolute = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "long" });

/** A relative time that updates itself, with the exact time as a tooltip. */
export function Ago({ time, asDuration }: { time: string; asDuration?: boolean }) {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1_000);
    return () => clearInterval(timer);
  }, []);
  const date = new Date(time);
  return (
    <time dateTime={date.toISOString()} title={absolute.format(date)}>
      {formatRelative(date.getTime(), now, asDuration)}
    </time>
  );
}

const clock = new Intl.DateTimeFormat("en-GB", {
  ...{ day: "numeric", month: "short" },
  ...{ hour: "2-digit", minute: "2-digit", second: "2-digit" },
});

/** "29 Dec, 17:52:17" in the browser's time zone. The tooltip adds the year and the zone. */
export function Timestamp({ time }: { time: string }) {
  const date = new Date(time);
  return (
    <time dateTime={date.toISOString()} title={absolute.format(date)}>
      {clock.format(date)}
    </time>
  );
}

/** An exact time, with the relative one below it. */
export function When({ time }: { time: string }) {
  return (
    <>
      <Timestamp time={time} />{" "}
      <small>
        <Ago time={time} />
      </small>
    </>
  );
}

/** "for 5 minutes" */
export function Since({ time }: { time: string }) {
  return (
    <small class="since">
      for <Ago time={time} asDuration />
    </small>
  );
}
