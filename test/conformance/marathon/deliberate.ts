import type { Deliberate } from "../recorded";

const errorText = "Plain text that names the field, the id or the first cause";

/** Deliberate differences from upstream. docs/marathon.md contains each `why`. */
export const deliberate: readonly Deliberate[] = [
  // All folders.
  { where: /ort: 0 \| \d+$/, why: "The assigned ports" },
  { where: /servicePorts\/0: undefined/, why: "Included" },
  { where: /enforceRole: false \| undefined$/, why: "Shown only when set, for older clients" },
  {
    where: /healthChecks?(\/\d)?\/(path|portIndex): undefined/,
    why: "The defaults are shown and used",
  },
  { where: /healthChecks\/\d\/delaySeconds: 15 \| 1$/, why: "As posted" },
  { where: /details: (undefined \| \[\]|\[\] \| undefined)$/, why: "Present for every missing object" },
  { where: /\.read \/app\/(deployments|tasks|tasksRunning)\b/, why: "deployments in progress" },
  {
    where: /\/(instanceId: "instance \[|taskId: undefined)/,
    why: "The plain id, plus `taskId`",
  },
  { where: /\/tasks?Stats: /, why: "Returned as `taskStats`" },
  { where: /\/queue\/0\/role: /, why: "Omitted for the Python client" },
  {
    where:
      /\/queue\/0\/(lastUnusedOffers\/\d(: |\/offer\/(resources|attributes)\/|\/reason\/)|processedOffersSummary\/)/,
    why: "the offers received",
  },
  { where: /\/message: "\{/, why: errorText },
  // These depend on timing, so a fast host may show no difference.
  { where: /reading\/(queue .*\/timeLeftSeconds|app-after-scale \/app\/tasks[SRH]\w+): /, why: "timing" },
  {
    where: /reading\/(app-after-scale|kill-tasks-wipe) \/(app\/)?tasks\//,
    why: "A new instance starts at once, unless it needs the same block volume",
  },
  { where: /deployments\/10-list-rollback /, why: "Finishes at once" },
  // Requests.
  { where: /status: 500 \| "404 /, why: "Not found" },
  { where: /status: 406 \| "200 /, why: "The header is ignored" },
  { where: /^http\/post-text-plain status: 415/, why: "The header is ignored" },
  { where: /^http\/ui-slash /, why: "Its own short pages" },
  { where: /^http\/api-console /, why: "Its own short pages" },
  { where: /^http\/events-not-sse status/, why: "406 with the cause" },
  { where: /^http\/apps-delete-all \/message/, why: errorText },
  { where: /^(http\/post|definitions\/048).* \/details: "/, why: errorText },
  { where: /^http\/post-(array|null|string) \/details/, why: errorText },
  { where: /^http\/info \/(version|buildref): /, why: "`1.10.0` and `drover`" },
  {
    where:
      /^http\/info \/marathon_config\/(launch_token|mesos_heartbeat|offer_matching|on_elected|scale_apps_initial|store_cache|task_lost|task_reservation)\w*: \w+ \| undefined/,
    why: "Omitted, since they do not exist",
  },
  {
    where: /^http\/info \/\w+\/(failover_timeout|min_revive_offers_interval|mesos_user|zk_session_timeout|http_port): /,
    why: "start-up flags",
  },
  { where: /^http\/info \/marathon_config\/maintenance_mode: /, why: "Off unless it is in `--enable_features`" },
  { where: /^http\/info \/marathon_config\/mesos_bridge_name: /, why: "Docker's `bridge`" },
  { where: /^http\/help status: 302/, why: "Its own short pages" },
  { where: /^http\/raml status: \d+ \| "404/, why: "404: not served" },
  { where: /^http\/metrics-prometheus status: 406 \| "200/, why: "Served whatever `Accept` says" },
  // Definitions.
  { where: /^definitions\/052-/, why: errorText },
  { where: /^definitions\/062-.* status: 422/, why: "Accepted" },
  { where: /^definitions\/098-/, why: "A validation error" },
  { where: /^definitions\/(120-|x-secret-volume)/, why: errorText },
  { where: /^definitions\/x-cmd-and-args /, why: errorText },
  { where: /^definitions\/x-hc-command-none status: 500/, why: "A validation error" },
  { where: /^definitions\/x-upgrade-above-1 /, why: "Accepted" },
  // Updates and groups.
  { where: /^updates\/16-.* \/message/, why: errorText },
  { where: /^updates\/26-/, why: errorText },
  { where: /^updates\/31-.* status: 422/, why: "Not found" },
  { where: /^groups\/13-.* status: 422/, why: "The group already exists" },
  { where: /^groups\/(19|23)-/, why: errorText },
  // Reading.
  { where: /^reading\/.*\/tasks\/\d: \{"appId":"\/rd\/f"/, why: "Not listed" },
  { where: /^reading\/tasks-(all|status-bad) \/tasks\//, why: "Not listed" },
  { where: /^reading\/group-versions /, why: "the age of a group" },
  { where: /^reading\/apps-filter-label-.* \/message/, why: errorText },
  { where: /^reading\/tasks-delete-unknown status: 400/, why: "Ignored" },
  { where: /^reading\/tasks-delete-bad \/details\/0\/path/, why: errorText },
  // Persistent volumes.
  { where: /^residency\/06-.* \/app\/tasks/, why: "Keeps its volumes, unlisted" },
  { where: /^residency\/13-.* \/details\/0\/path/, why: errorText },
  // Events.
  { where: /^events\/status_update_event \/stagedAt: undefined/, why: "The launch time" },
  { where: /^events\/.* \/plan\/(original|target): undefined/, why: "Full, unless `plan-format=light`" },
  { where: /^events\/api_post_event \/appDefinition\/versionInfo/, why: "As in the response" },
  // Pods.
  { where: /^pods\/.*\/versionInfo: undefined/, why: "with `lastTaskFailure` and `versionInfo`" },
  { where: /^pods\/.*\/spec\/scheduling\/placement: undefined/, why: "Always shown" },
  { where: /^pods\/10-.* \/message/, why: errorText },
  { where: /^pods\/16-.* status: 422/, why: "Not found" },
  {
    where: /^pods\/17-status-after \/(instances|message)/,
    why: "A new instance starts at once, unless it needs the same block volume",
  },
  { where: /^pods\/bad-minimal \/networks/, why: "Always shown" },
  { where: /^pods\/bad-negative /, why: errorText },
  { where: /^pods\/bad-network-none \/details/, why: errorText },
];
