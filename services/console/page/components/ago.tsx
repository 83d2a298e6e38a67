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

/** "for 5 minutes" */
export function Since({ time }: { time: string }) {
  return (
    <small class="since">
      for <Ago time={time} asDuration />
    </small>
  );
}
