/** App-level labels. Only blue-green deployment scripts use the last four. */
export const deploymentLabels = [
  ...["HAPROXY_DEPLOYMENT_GROUP", "HAPROXY_DEPLOYMENT_STARTED_AT", "HAPROXY_DEPLOYMENT_TARGET_INSTANCES"],
  ...["HAPROXY_DEPLOYMENT_NEW_INSTANCES", "HAPROXY_DEPLOYMENT_COLOUR", "HAPROXY_DEPLOYMENT_ALT_PORT", "HAPROXY_APP_ID"],
];

const routing = "it would change the frontend that all apps share: use VHOST, PATH and AUTH instead";

/** Unsupported marathon-lb labels, keyed by the part after `HAPROXY_n_`, with the reason. Their apps are not served. */
export const unsupportedLabels: Readonly<Record<string, string>> = {
  BIND_OPTIONS: "bind options cannot be set per app",
  ...Object.fromEntries(
    [
      ...["HTTP_FRONTEND_ACL", "HTTP_FRONTEND_ACL_ONLY", "HTTP_FRONTEND_ACL_WITH_AUTH", "HTTP_FRONTEND_ACL_WITH_PATH"],
      ...["HTTP_FRONTEND_ACL_WITH_AUTH_AND_PATH", "HTTP_FRONTEND_ACL_ONLY_WITH_PATH"],
      ...["HTTP_FRONTEND_ACL_ONLY_WITH_PATH_AND_AUTH", "HTTP_FRONTEND_ROUTING_ONLY"],
      ...["HTTP_FRONTEND_ROUTING_ONLY_WITH_AUTH", "HTTP_FRONTEND_ROUTING_ONLY_WITH_PATH"],
      ...["HTTP_FRONTEND_ROUTING_ONLY_WITH_PATH_AND_AUTH", "HTTPS_FRONTEND_ACL", "HTTPS_FRONTEND_ACL_WITH_AUTH"],
      ...["HTTPS_FRONTEND_ACL_WITH_PATH", "HTTPS_FRONTEND_ACL_WITH_AUTH_AND_PATH", "HTTPS_FRONTEND_ACL_ONLY_WITH_PATH"],
      ...["MAP_HTTP_FRONTEND_ACL", "MAP_HTTP_FRONTEND_ACL_ONLY", "MAP_HTTPS_FRONTEND_ACL"],
      ...["HTTPS_FRONTEND_AUTH_ACL_ONLY", "HTTPS_FRONTEND_AUTH_REQUEST_ONLY"],
      "HTTPS_FRONTEND_ROUTING_ONLY_WITH_PATH_AND_AUTH",
    ].map((label) => [label, routing]),
  ),
};
