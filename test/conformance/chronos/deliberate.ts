import type { Deliberate } from "../recorded";

/** What the original drops or reads as something else, and is refused here. */
const refused = [
  ...["bools-words", "constraint-unknown", "constraint-unknown-3", "docker-no-image", "fetch-no-uri", "gpus"],
  ...["last-success-nonsense", "max-completion-negative", "name-null", "owner-list", "resources-negative"],
  ...[
    "resources-words",
    "retries-negative",
    "retries-words",
    "schedule-period-P",
    "schedule-period-minus",
    "uris-text",
  ],
].join("|");

/** Where answers differ from the original's; docs/chronos.md tells readers the same. */
export const deliberate: readonly Deliberate[] = [
  // All folders.
  { where: /: "" \| \{"status":/, why: "errors say what is wrong, in JSON" },
  { where: / status: 500 \| "400 /, why: "a mistake in a request is no fault of the server" },
  { where: / status: 406 \| "20/, why: "who cannot name what it gets gets it all the same" },
  { where: /\(wtf bro\)/, why: "without the remark" },
  { where: /Job '\w+' not found/, why: "one wording for all calls" },
  // Requests.
  { where: /^empty\/(info|leader-old|unprefixed-jobs) status: 404/, why: "the paths of 2.x are served as well" },
  { where: /^bodies\/old-path-post status: 404/, why: "the paths of 2.x are served as well" },
  { where: /^empty\/scheduler-slash status: 405 \| "404/, why: "nothing is there" },
  { where: /^bodies\/iso8601-(trailing|twice) status: 204/, why: "nothing behind the job is overlooked" },
  { where: /^bodies\/iso8601-type-text-json status: 415/, why: "JSON for both kinds of jobs" },
  { where: /^empty\/root status: 404/, why: "there is a page; the recorded one had none" },
  { where: /^empty\/logging status: 200/, why: "there are no Java loggers to set" },
  { where: /^progress\/data(-empty)? status: 204 .*has no task/, why: "counted only for tasks in the job's history" },
  // Definitions.
  { where: /^definitions\/name-dot(\.read)? /, why: "clients could not name it in a URL, to remove it" },
  { where: /^ending\/(self-parent|cycle-of-two) status: 204/, why: "refused; there it ends the server" },
  { where: /^ending\/(empty|negative)-period.* status: 204/, why: "the job would do something else than it says" },
  {
    where: new RegExp(`^definitions/(${refused})(\\.read)? status: 20`),
    why: "refused by name: the job would do something else than it says",
  },
  { where: /^definitions\/(docker-lower|schedule-compact) status: [45]00/, why: "read as they are meant" },
  { where: /^definitions\/constraint-lower\.read /, why: "read as they are meant" },
  { where: /^definitions\/empty-start-disabled\.read \/schedule/, why: "the time that it means is written down" },
  { where: /^definitions\/docker-networks\.read .*Port: "/, why: "numbers, as they were sent" },
  { where: /^definitions\/(nulls|zone-null)\.read \/\w+: "null"/, why: "means that the field is left out" },
  { where: /^definitions\/schedule-null status: 400/, why: "means that the field is left out" },
  { where: /^definitions\/async\.read \/async/, why: "a field of 2.x that counts here" },
  { where: /^definitions\/schedule-cron status: 400/, why: "cron expressions are accepted" },
  { where: /^definitions\/zone-(nonsense|offset)(\.read)? status: 20/, why: "unknown time zones are rejected" },
  { where: /^ending\/update-to-nonsense-zone status: 204/, why: "unknown time zones are rejected" },
  // Updates.
  { where: /^updates\/(3|4)-/, why: "checked as a new job is" },
  { where: /^updates\/8-unknown-parent \/message/, why: "names the parents" },
  { where: /^updates\/(9-no-parents|b-self) \/message/, why: "the same as for a new job" },
  { where: /^updates\/a-cycle\.csv /, why: "changes nothing" },
  // Runs.
  { where: /^runs\/fail-then-good \/disabled: false/, why: "has no repetition left; there it becomes endless" },
  // Dependencies.
  { where: /^dependencies\/create-unknown-parent\.read status/, why: "shown, so that it can be mended or deleted" },
  { where: /^dependencies\/delete-[23]-.*-jobs \//, why: "keep all their fields" },
  { where: /^dependencies\/delete-[23]-.*-summary \/jobs\/[02]\//, why: "a child keeps its other parents" },
];
