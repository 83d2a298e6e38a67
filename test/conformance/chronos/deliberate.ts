import type { Deliberate } from "../recorded";

/** Definitions that upstream drops or misreads, and Drover rejects. */
const rejected = [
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

/** Deliberate differences from upstream. Each `why` is a cell in docs/chronos.md. */
export const deliberate: readonly Deliberate[] = [
  // All folders.
  { where: /: "" \| \{"status":/, why: "A JSON message" },
  { where: / status: 500 \| "400 /, why: "400 with the cause" },
  { where: / status: 406 \| "20/, why: "The header is ignored" },
  { where: /\(wtf bro\)/, why: "A message with examples" },
  { where: /Job '\w+' not found/, why: "One message" },
  // Requests.
  { where: /^empty\/(info|leader-old|unprefixed-jobs) status: 404/, why: "Served" },
  { where: /^bodies\/old-path-post status: 404/, why: "Served" },
  { where: /^empty\/scheduler-slash status: 405 \| "404/, why: "404: no such path" },
  { where: /^bodies\/iso8601-(trailing|twice) status: 204/, why: "Trailing text is rejected" },
  { where: /^bodies\/iso8601-type-text-json status: 415/, why: "Accepted for all jobs" },
  { where: /^empty\/root status: 404/, why: "A web page" },
  { where: /^empty\/logging status: 200/, why: "404: no loggers" },
  { where: /^progress\/data(-empty)? status: 204 .*has no task/, why: "The unknown task is rejected" },
  // Definitions.
  { where: /^(definitions\/name-space|dependencies\/create-bad-name) status: 400/, why: "Accepted, as in Chronos 2" },
  { where: /Allowed names: /, why: "The message names the character" },
  { where: /^definitions\/name-dot(\.read)? /, why: "Rejected, since no URL could delete it" },
  { where: /^ending\/(self-parent|cycle-of-two) status: 204/, why: "The cycle is rejected" },
  { where: /^ending\/(empty|negative)-period.* status: 204/, why: "Rejected with the field's name" },
  {
    where: new RegExp(`^definitions/(${rejected})(\\.read)? status: 20`),
    why: "Rejected with the field's name",
  },
  { where: /^definitions\/(docker-lower|schedule-compact) status: [45]00/, why: "Accepted as intended" },
  { where: /^definitions\/constraint-lower\.read /, why: "Accepted as intended" },
  { where: /^definitions\/empty-start-disabled\.read \/schedule/, why: "The start time is filled in" },
  { where: /^definitions\/docker-networks\.read .*Port: "/, why: "Returned as numbers" },
  { where: /^definitions\/(nulls|zone-null)\.read \/\w+: "null"/, why: "Treated as omitted" },
  { where: /^definitions\/schedule-null status: 400/, why: "Treated as omitted" },
  { where: /^definitions\/async\.read \/async/, why: "Supported, as in Chronos 2" },
  { where: /^definitions\/schedule-cron status: 400/, why: "Cron is supported" },
  {
    where: /^definitions\/zone-(nonsense|offset)(\.read)? status: 20/,
    why: "Rejected; stored jobs keep running in UTC",
  },
  { where: /^ending\/update-to-nonsense-zone status: 204/, why: "Rejected; stored jobs keep running in UTC" },
  // Updates.
  { where: /^updates\/(3|4)-/, why: "Validated like a new job" },
  { where: /^updates\/8-unknown-parent \/message/, why: "The message names them" },
  { where: /^updates\/(9-no-parents|b-self) \/message/, why: "The messages of a new job" },
  { where: /^updates\/a-cycle\.csv /, why: "Rejected without a change" },
  // Runs.
  { where: /^runs\/fail-then-good \/disabled: false/, why: "Finishes" },
  // Dependencies.
  { where: /^dependencies\/create-unknown-parent\.read status/, why: "Listed, so it can be fixed or deleted" },
  { where: /^dependencies\/delete-[23]-.*-jobs \//, why: "Keep all fields" },
  { where: /^dependencies\/delete-[23]-.*-summary \/jobs\/[02]\//, why: "The child keeps its other parents" },
];
